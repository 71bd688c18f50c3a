import { get as httpGet, type IncomingMessage } from "node:http";
import { get as httpsGet } from "node:https";
import { PORT, SITE } from "./project.ts";

const PATIENCE_MS = 5000;

/** Requests a page on a new connection, through the published port or the proxy. */
export function isServed(host: string, way: "port" | "route", path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const fail = (): void => resolve(false);
    const read = (response: IncomingMessage): void => {
      response.on("error", fail).on("end", () => resolve(response.statusCode === 200));
      response.resume();
    };
    const common = { host, path, agent: false, signal: AbortSignal.timeout(PATIENCE_MS) };
    const site = { servername: SITE, headers: { host: SITE }, rejectUnauthorized: false };
    const request =
      way === "port"
        ? httpGet({ ...common, port: PORT }, read)
        : httpsGet({ ...common, ...site }, read);
    request.on("error", fail);
  });
}
