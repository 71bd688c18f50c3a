import { createSocket } from "node:dgram";

// Usage: HOST PORT. Sends datagrams from one socket without a pause, and prints a line per answer.

const INTERVAL_MS = 100;

const [host = "", port = ""] = process.argv.slice(2);
const socket = createSocket("udp4");
socket.on("message", (answer) => process.stdout.write(`${String(answer)}\n`));
setInterval(() => socket.send("hi", Number(port), host, () => undefined), INTERVAL_MS);
