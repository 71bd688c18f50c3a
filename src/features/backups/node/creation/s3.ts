import { createHash, createHmac } from "node:crypto";
import { once } from "node:events";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { OperationalError } from "../../../../base/errors.ts";
import { parseCredentials, type Credentials } from "../../../../model/backups/location.ts";
import type { RepositoryAccess } from "../../../../model/generated/types.ts";
import { inheritedVariables } from "../../../../system/real/child-inputs.ts";
import { realClock } from "../../../../system/real/clock.ts";
import type { RepositoryFile } from "./initial-files.ts";

/** Only prefixes that need no escaping. */
const LOCATION = /^s3:(https?:\/\/)?([^/]+\/[\w.-]+)\/((?:\w[\w.-]*\/)*\w[\w.-]*)$/;
const MAX_RESPONSE_CHARS = 16_384;
/** Keys without `config` would need the user's help, so writes are repeated after these delays. */
const RETRY_DELAYS_MS = [200, 1000, 5000, 15_000];

interface S3Request {
  readonly method: "GET" | "PUT";
  /** Its parameters must be sorted and escaped. */
  readonly url: URL;
  readonly body: Buffer;
  readonly region: string;
}

interface S3Response {
  readonly status: number;
  readonly text: string;
}

/** Writes the files in order, unless an object has the repository's prefix. */
export async function writeToS3(
  access: RepositoryAccess,
  files: readonly RepositoryFile[],
  signal: AbortSignal,
): Promise<void> {
  const [, scheme = "https://", bucket, prefix] = LOCATION.exec(access.url) ?? [];
  // Node.js would not use the proxy that restic uses.
  const hasProxy = Object.values(inheritedVariables(/^HTTPS?_PROXY$/i)).some(Boolean);
  if (bucket === undefined || prefix === undefined || hasProxy) return;
  const credentials = parseCredentials(access.credentials);
  const listUrl = new URL(
    `${scheme}${bucket}?max-keys=1&prefix=${encodeURIComponent(`${prefix}/`)}`,
  );
  const list = (region: string): Promise<S3Response> =>
    send({ method: "GET", url: listUrl, body: Buffer.of(), region }, credentials, signal);
  const guess = credentials.variables["AWS_DEFAULT_REGION"] ?? "us-east-1";
  const first = await list(guess);
  const region = /<Region>([\w-]+)</.exec(first.text)?.[1] ?? guess;
  if (!isEmptyList(region === guess ? first : await list(region))) return;
  for (const { path, data } of files) {
    const url = new URL(`${scheme}${bucket}/${prefix}/${path}`);
    await put({ method: "PUT", url, body: data, region }, credentials, signal);
  }
}

function isEmptyList({ status, text }: S3Response): boolean {
  const isList = status === 200 && text.includes("</ListBucketResult>");
  return isList && !/<Contents|<CommonPrefixes|<IsTruncated>true/.test(text);
}

async function put(
  request: S3Request,
  credentials: Credentials,
  signal: AbortSignal,
): Promise<void> {
  for (const delayMs of [0, ...RETRY_DELAYS_MS]) {
    await realClock.sleep(delayMs, signal);
    signal.throwIfAborted();
    const { status } = await send(request, credentials, signal).catch(() => ({ status: 503 }));
    if (status === 200) return;
    if (status < 500 && status !== 429) break;
  }
  throw new OperationalError("unavailable", `Cannot write ${request.url.pathname}`);
}

async function send(
  request: S3Request,
  { variables, certificates }: Credentials,
  signal: AbortSignal,
): Promise<S3Response> {
  const { method, url, body } = request;
  const headers = signedHeaders(request, variables);
  const options = { method, headers, signal, agent: false, ca: certificates || undefined };
  const sent = (url.protocol === "http:" ? httpRequest : httpsRequest)(url, options);
  sent.on("error", () => undefined).end(body); // A later error also ends the response.
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  let text = "";
  for await (const part of response.setEncoding("utf8")) {
    text += String(part);
    if (text.length > MAX_RESPONSE_CHARS) break;
  }
  return { status: response.statusCode ?? 0, text };
}

/** Source: Amazon S3's API reference, "Authenticating Requests (AWS Signature Version 4)". */
function signedHeaders(
  { method, url, body, region }: S3Request,
  variables: Credentials["variables"],
): Readonly<Record<string, string>> {
  const sha256 = (data: string | Buffer): string => createHash("sha256").update(data).digest("hex");
  const time = new Date(realClock.wallMs()).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const token = variables["AWS_SESSION_TOKEN"];
  // Sorted by name. A bucket with object lock requires the first.
  const headers = {
    ...(method === "PUT" && { "content-md5": createHash("md5").update(body).digest("base64") }),
    host: url.host,
    "x-amz-content-sha256": sha256(body),
    "x-amz-date": time,
    ...(token !== undefined && { "x-amz-security-token": token }),
  };
  const names = Object.keys(headers).join(";");
  const lines = Object.entries(headers).map((each) => each.join(":"));
  const canonical = [method, url.pathname, url.search.slice(1), ...lines, "", names, sha256(body)];
  const scope = [time.slice(0, 8), region, "s3", "aws4_request"];
  const signed = ["AWS4-HMAC-SHA256", time, scope.join("/"), sha256(canonical.join("\n"))];
  const signature = [...scope, signed.join("\n")].reduce<Buffer>(
    (key, text) => createHmac("sha256", key).update(text).digest(),
    Buffer.from(`AWS4${variables["AWS_SECRET_ACCESS_KEY"] ?? ""}`),
  );
  const credential = [variables["AWS_ACCESS_KEY_ID"], ...scope].join("/");
  const authorization = `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=${signature.toString("hex")}`;
  return { ...headers, authorization };
}
