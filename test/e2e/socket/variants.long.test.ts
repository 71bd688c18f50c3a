// Adds the rarer ways to configure the engine's address.
process.env["ALL_SOCKETS"] ??= "1";
await import("./docker-socket.test.ts");
