/** The first Docker Engine whose builder knows here-documents, `COPY --link` and `--start-interval`. */
const RECENT_MAJOR = 25;

/** Returns advice if this version of Docker Engine lacks common Dockerfile syntax. */
export function syntaxAdvice(engineVersion: string): string | undefined {
  if (!(Number.parseInt(engineVersion) < RECENT_MAJOR)) return undefined;
  return `Docker ${engineVersion} knows newer Dockerfile syntax only if the file begins with "# syntax=docker/dockerfile:1"`;
}
