import { connect } from "node:net";

// Usage: `idle-client HOST PORT`
//
// Keeps one connection open and sends only its stdin. Prints what it receives, and finally `closed`
// or `failed: CODE`.

const [host = "", port = ""] = process.argv.slice(2);
const socket = connect(Number(port), host);
const finish = (text: string): void => void process.stdout.write(text, () => process.exit());
process.stdin.pipe(socket).pipe(process.stdout, { end: false });
socket.on("end", () => finish("closed"));
socket.on("error", ({ code }: NodeJS.ErrnoException) => finish(`failed: ${code}`));
