// Load: busy
// Every project of the catalog.
process.env["PROJECTS"] ??= "all";
await import("../compose-projects.test.ts");
