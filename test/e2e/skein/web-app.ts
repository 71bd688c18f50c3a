import { createServer } from "node:http";

// An application behind the HTTPS proxy. It listens only on IPv4, and exits at once on SIGTERM.
// - /stream sends one line, and never ends.
// - /ticks sends an event every 50 ms.
// - An upgrade echoes all bytes.
// - Any other request gets a description of itself as JSON.

createServer((request, response) => {
  if (request.url === "/stream") return void response.write("first\n");
  if (request.url === "/ticks") {
    response.setHeader("content-type", "text/event-stream");
    const timer = setInterval(() => response.write("data: tick\n\n"), 50);
    return void response.on("close", () => clearInterval(timer));
  }
  let bytes = 0;
  request.on("data", (chunk: Buffer) => (bytes += chunk.length));
  request.on("end", () => {
    const { url, headers } = request;
    const name = process.env["NAME"];
    response.end(JSON.stringify({ name, task: process.env["HOSTNAME"], url, headers, bytes }));
  });
})
  .on("upgrade", (_request, socket) => {
    socket.on("error", () => undefined);
    socket.write(
      "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n",
    );
    socket.pipe(socket);
  })
  .listen(Number(process.env["PORT"] ?? 80), "0.0.0.0");
process.once("SIGTERM", () => process.exit());
