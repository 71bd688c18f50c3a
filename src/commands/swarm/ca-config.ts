import { messageOf } from "../../base/errors.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { ExternalCa, SwarmSpec } from "../../cli/engine-api/swarm.ts";
import { ExitError } from "../../cli/exit.ts";
import { listFlag } from "../../cli/flags/flag.ts";
import { parseCsvRecord } from "../../cli/notation/csv.ts";
import { cut } from "../../cli/notation/key-value.ts";

interface ExternalCaFlag extends ExternalCa {
  readonly certificateFile: string | undefined;
}

export const EXTERNAL_CA_FLAG = listFlag(
  "external-ca",
  "CA that signs node certificates: protocol=cfssl,url=URL[,cacert=FILE]",
  parseExternalCa,
);

function parseExternalCa(text: string): Result<ExternalCaFlag, string> {
  const record = parseCsvRecord(text);
  if (!record.ok) return record;
  const fields = new Map<string, string>();
  for (const [key, value] of record.value.map((field) => cut(field, "="))) {
    if (value === undefined) return err(`field "${key}" must be a key=value pair`);
    fields.set(key.toLowerCase(), value);
  }
  const { protocol, url = "", cacert, ...Options } = Object.fromEntries(fields);
  if (protocol?.toLowerCase() !== "cfssl" || url === "")
    return err("it needs protocol=cfssl and url=URL");
  return ok({ Protocol: "cfssl", URL: url, Options, certificateFile: cacert });
}

interface CaFlags {
  readonly caCert?: string | undefined;
  readonly caKey?: string | undefined;
  readonly externalCa?: readonly ExternalCaFlag[] | undefined;
}

/** Reads the files that the flags name into `spec`. External CAs sign for `--ca-cert` by default. */
export async function withCaFlags(
  context: CommandContext,
  spec: SwarmSpec,
  { caCert, caKey, externalCa }: CaFlags,
): Promise<SwarmSpec> {
  const hasSigner = (caKey ?? externalCa ?? spec.CAConfig?.ExternalCAs) !== undefined;
  if (caCert === undefined ? caKey !== undefined : !hasSigner) {
    refuse(
      "--ca-cert and --ca-key must be used together: the managers sign with the key, unless you add --external-ca",
    );
  }
  const root = caCert === undefined ? undefined : await readPem(context, "--ca-cert", caCert);
  const ExternalCAs: ExternalCa[] = [];
  for (const { certificateFile: file, ...ca } of externalCa ?? []) {
    const CACert =
      file === undefined ? (root ?? "") : await readPem(context, "--external-ca", file);
    if (file !== undefined && !CACert.includes("-----BEGIN CERTIFICATE-----"))
      refuse(`--external-ca: ${file} must be in PEM format`);
    ExternalCAs.push({ ...ca, CACert });
  }
  const CAConfig = {
    ...spec.CAConfig,
    ...(externalCa && { ExternalCAs }),
    ...(root !== undefined && { SigningCACert: root }),
    ...(caKey !== undefined && { SigningCAKey: await readPem(context, "--ca-key", caKey) }),
  };
  return { ...spec, CAConfig };
}

async function readPem(context: CommandContext, flag: string, path: string): Promise<string> {
  const text = await context.readTextFile(path).catch((error: unknown) => {
    throw new ExitError(`${flag}: ${path} cannot be read: ${messageOf(error)}`, undefined, {
      cause: error,
    });
  });
  // The API would treat an empty value as an omitted one.
  return text === "" ? refuse(`${flag}: ${path} is empty`) : text;
}
