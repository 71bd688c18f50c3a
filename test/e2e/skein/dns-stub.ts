import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { createServer } from "node:net";

// A DNS server on UDP and TCP port 53 that answers A queries under `.test`. The first label selects the answer:
// - `source`: the client's address.
// - `port`: 0.0.X.Y, where X.Y is the client's port.
// - `cached`: the same with a TTL of 255 s. All other records have a TTL of 0.
// - `large`: over UDP a truncated response, so that the client retries over TCP.
// - `oversized`: 100 records, whatever the client's limit.
// - `loop`, if LOOP is set: forwards the query to the container's resolver.
// - any other: the address in ANSWER, or the response code in ANSWER.

const ANSWER = process.env["ANSWER"] ?? "";
const [SERVFAIL, NXDOMAIN] = ["2", "3"];

function respond(query: Buffer, answer: string, isTruncated = false, copies = 1): Buffer {
  const question = query.subarray(12, query.indexOf(0, 12) + 5);
  const address = answer.split(".").map(Number);
  const hasRecord = address.length === 4 && question.at(-3) === 1 && !isTruncated;
  const flags = [isTruncated ? 0x83 : 0x81, 0x80 | (address.length === 4 ? 0 : Number(answer))];
  const header = [...query.subarray(0, 2), ...flags, 0, 1, 0, hasRecord ? copies : 0, 0, 0, 0, 0];
  const ttl = question.includes("cached") ? 255 : 0;
  const record = hasRecord ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, ttl, 0, 4, ...address] : [];
  return Buffer.from([...header, ...question, ...Array<number[]>(copies).fill(record).flat()]);
}

async function resolve(query: Buffer, address = "", port?: number): Promise<Buffer> {
  const label = query.toString("latin1", 13, 13 + (query[12] ?? 0));
  // The engine would try to pull images from any address that it gets for its registry.
  if (!query.includes("\x04test\0")) return respond(query, NXDOMAIN);
  console.log(label);
  if (!ANSWER.includes(".")) return respond(query, ANSWER);
  if (label === "source") return respond(query, address);
  if (label === "oversized") return respond(query, ANSWER, false, 100);
  if (["port", "cached"].includes(label) && port)
    return respond(query, `0.0.${port >> 8}.${port & 0xff}`);
  if (label !== "loop" || !process.env["LOOP"])
    return respond(query, ANSWER, label === "large" && port !== undefined);
  const resolver = new Resolver({ timeout: 30_000, tries: 1 });
  const [found = SERVFAIL] = await resolver.resolve4("loop.test").catch(() => []);
  return respond(query, found);
}

const udp = createSocket("udp4").bind(53);
udp.on("message", (query, { address, port }) => {
  void resolve(query, address, port).then((answer) => udp.send(answer, port, address));
});
createServer((socket) => {
  socket.on("error", () => undefined);
  socket.once("data", (data: Buffer) => {
    void resolve(data.subarray(2), socket.remoteAddress).then((answer) =>
      socket.end(Buffer.concat([Buffer.from([answer.length >> 8, answer.length & 0xff]), answer])),
    );
  });
}).listen(53, "0.0.0.0");
process.once("SIGTERM", () => process.exit());
