import { execFile } from "node:child_process";
import { mkdtemp, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

export interface PemFiles {
  readonly chainFile: string;
  readonly keyFile: string;
  readonly chain: string;
  readonly key: string;
}

/** `options` are further arguments of `openssl req`, which override the defaults. */
export async function selfSigned(parent: string, names: string, options = ""): Promise<PemFiles> {
  const folder = await mkdtemp(join(parent, "pem-"));
  const [chainFile, keyFile] = [join(folder, "chain.pem"), join(folder, "key.pem")];
  const newKey = options.includes("-newkey") ? "" : "-newkey ec -pkeyopt ec_paramgen_curve:P-256";
  await promisify(execFile)("openssl", [
    ...`req -x509 -nodes -days 90 -subj /CN=test ${newKey} ${options}`.split(" ").filter(Boolean),
    ...["-addext", `subjectAltName=${names}`, "-keyout", keyFile, "-out", chainFile],
  ]);
  const [chain, key] = [await readFile(chainFile, "utf8"), await readFile(keyFile, "utf8")];
  return { chainFile, keyFile, chain, key };
}
