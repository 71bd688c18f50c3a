import { createSocket } from "node:dgram";
import { connect, createServer, type Socket } from "node:net";

// Without arguments: a server that answers with the peer's address and its first message. It listens
// on TCP and UDP port 80 for both IP versions, on TCP port 81 for IPv4, and answers DNS queries.
// With `PROTOCOL HOST PORT`: a client that prints the answer or the error code.

const TIMEOUT_MS = 5_000;
const AAAA = 28;

const [protocol, host = "", port = ""] = process.argv.slice(2);
if (protocol === undefined) serve();
else call();

function answerFor(address: string | undefined, message: Buffer): string {
  return `${address?.replace("::ffff:", "")} ${message.toString().split(/\r?\n/, 1).join()}`;
}

function serve(): void {
  const answer = (socket: Socket): void => {
    socket.on("error", () => undefined);
    socket.once("data", (data: Buffer) => socket.end(answerFor(socket.remoteAddress, data)));
  };
  const [udp, dns] = [createSocket("udp6").bind(80), createSocket("udp6").bind(53)];
  udp.on("message", (data, from) =>
    udp.send(answerFor(from.address, data), from.port, from.address),
  );
  dns.on("message", (query, from) => dns.send(resolve(query), from.port, from.address));
  createServer(answer).listen(81, "0.0.0.0");
  createServer(answer).listen(80);
  process.once("SIGTERM", () => process.exit());
}

/** Every name is 192.0.2.1 and 2001:db8::1. */
function resolve(query: Buffer): Buffer {
  const question = query.subarray(12, query.indexOf(0, 12) + 5);
  const address =
    question.at(-3) === AAAA ? `001020010db8${"1".padStart(24, "0")}` : "0004c0000201";
  const header = `${query.toString("hex", 0, 2)}81800001000100000000`;
  const record = `c00c${question.subarray(-4).toString("hex")}00000001${address}`;
  return Buffer.from(header + question.toString("hex") + record, "hex");
}

function call(): void {
  const finish = (text: unknown): void =>
    void process.stdout.write(String(text), () => process.exit());
  const fail = ({ code }: NodeJS.ErrnoException): void => finish(code);
  setTimeout(finish, TIMEOUT_MS, "timeout");
  if (protocol === "tcp") {
    connect(Number(port), host).on("data", finish).on("error", fail).write("hi");
    return;
  }
  const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
  socket
    .on("message", finish)
    .on("error", fail)
    .on("connect", () => socket.send("hi"));
  socket.connect(Number(port), host);
}
