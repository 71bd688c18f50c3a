// A UDP echo that turns each query into a response with one address: node responder.js ADDRESS:PORT
import { createSocket } from "node:dgram";

/** An A record for the name in the question: 192.0.2.1, with a TTL of 300 s. */
const RECORD = Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 1, 44, 0, 4, 192, 0, 2, 1]);
/** Header after the id: a recursive response with one question and one answer. */
const HEADER = Buffer.from([0x81, 0x80, 0, 1, 0, 1, 0, 0, 0, 0]);

const [address, port] = (process.argv[2] ?? "").split(":");
const socket = createSocket({ type: "udp4", lookup: (ip, _, done) => done(null, ip, 4) });
socket.on("message", (query, from) => {
  const response = Buffer.concat([query.subarray(0, query.indexOf(0, 12) + 5), RECORD]);
  HEADER.copy(response, 2);
  socket.send(response, from.port, from.address);
});
socket.bind(Number(port), address, () => console.log("ready"));
// Ends with the benchmark, even if that is killed.
process.stdin.on("end", () => process.exit()).resume();
