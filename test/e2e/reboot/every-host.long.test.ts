// Load: busy
// Reboots each host, with and without live-restore.
process.env["REBOOTS"] ??= "all";
await import("./reboot.long.test.ts");
