const token = new URLSearchParams(location.search).get("token");

/** Sends a GET, or a POST if there is a body. Rejects with the manager's message. */
export async function request(
  path: string,
  body?: object,
  signal?: AbortSignal,
): Promise<Response> {
  const response = await fetch(`/board/api/${path}`, {
    headers: {
      "Content-Type": "application/json",
      ...(token !== null && { Authorization: `Bearer ${token}` }),
    },
    signal: signal ?? null,
    ...(body && { method: "POST", body: JSON.stringify(body) }),
  }).catch((cause: unknown) => {
    throw new Error("The manager does not answer.", { cause });
  });
  if (response.ok) return response;
  throw new Error(((await response.json()) as { message: string }).message);
}

export async function requestJson<T>(
  path: string,
  body?: object,
  signal?: AbortSignal,
): Promise<T> {
  return (await (await request(path, body, signal)).json()) as T;
}

/** Reads server-sent events. `EventSource` can send neither a token nor a body. */
export async function* events<T>(
  path: string,
  signal: AbortSignal,
  body?: object,
): AsyncGenerator<T> {
  const reader = (await request(path, body, signal)).body
    ?.pipeThrough(new TextDecoderStream())
    .getReader();
  let rest = "";
  for (let chunk = await reader?.read(); chunk?.done === false; chunk = await reader?.read()) {
    const parts = (rest + chunk.value).split("\n\n");
    rest = parts.pop() ?? "";
    for (const part of parts) yield JSON.parse(part.slice("data: ".length)) as T;
  }
}

/** Runs `work` repeatedly with a pause in between. Returns a function that stops it. */
export function repeat(
  pauseMs: number,
  work: (signal: AbortSignal) => Promise<void>,
  onError: (error: unknown) => void,
): () => void {
  const controller = new AbortController();
  const { signal } = controller;
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      await work(signal).catch((error: unknown) => {
        if (!signal.aborted) onError(error);
      });
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  };
  void run();
  return () => controller.abort();
}
