// Load: busy
// Kills a real `skein up` after each request, also after reads.
process.env["KILL_AFTER"] ??= "all";
await import("./killed-up.ci.test.ts");
