// Load: alone. It asserts a time limit.
// Restores three lost managers, and a cluster whose worker is a Docker Engine.
process.env["FULL_RESTORE"] ??= "1";
await import("./restore.test.ts");
