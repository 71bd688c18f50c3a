// Arguments: host, port and a file. Appends the time of each reply on one connection to the file.

import { appendFileSync } from "node:fs";
import { connect } from "node:net";

const [host = "", port = "", path = ""] = process.argv.slice(2);
const socket = connect(Number(port), host, () => socket.write("."));
socket.on("data", () => {
  appendFileSync(path, `${Date.now()}\n`);
  setTimeout(() => socket.write("."), 100);
});
