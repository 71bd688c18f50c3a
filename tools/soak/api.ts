import { request } from "node:http";
import type { Outcome } from "./ledger.ts";

/** Status 0 means no response. `sent` is false if the connection could not be opened. */
export type ApiResponse =
  | { readonly status: number; readonly text: string }
  | { readonly status: 0; readonly sent: boolean; readonly text: string };

const TIMEOUT_MS = 10_000;

/** Sends an API request. Never throws. */
export function call(
  socketPath: string,
  method: "GET" | "POST" | "DELETE",
  path: string,
  body?: unknown,
): Promise<ApiResponse> {
  const text = body === undefined ? undefined : JSON.stringify(body);
  return new Promise((resolve) => {
    const fail = (error: Error): void => {
      const code = "code" in error ? String(error.code) : "";
      const sent = code !== "ECONNREFUSED" && code !== "ENOENT";
      resolve({ status: 0, sent, text: error.message });
    };
    const headers =
      text === undefined
        ? {}
        : { "content-type": "application/json", "content-length": Buffer.byteLength(text) };
    const sending = request(
      { socketPath, method, path, timeout: TIMEOUT_MS, headers, agent: false },
      (response) => {
        let answer = "";
        response.setEncoding("utf8").on("data", (part: string) => (answer += part));
        response.on("error", fail);
        response.on("end", () => resolve({ status: response.statusCode ?? 0, text: answer }));
      },
    );
    sending.on("timeout", () => sending.destroy(new Error("request timed out")));
    sending.on("error", fail);
    sending.end(text);
  });
}

/** Classifies a write. An error is inconclusive: it may come from a retry of a successful write. */
export function outcomeOf(answer: ApiResponse): Outcome {
  if (answer.status >= 200 && answer.status < 300) return "acknowledged";
  return "sent" in answer && !answer.sent ? "unsent" : "unknown";
}

/** Returns the parsed response, or undefined unless the status is 200. */
export async function read<T>(socketPath: string, path: string): Promise<T | undefined> {
  const { status, text } = await call(socketPath, "GET", path);
  return status === 200 ? (JSON.parse(text) as T) : undefined;
}
