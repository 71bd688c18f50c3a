import { messageOf } from "../../base/errors.ts";
import { objectIn } from "../../base/json.ts";
import type { CliEnvironment } from "../cli-environment.ts";

/** Registry credentials. Field names match the X-Registry-Auth header. */
export interface Credentials {
  readonly username?: string;
  readonly password?: string;
  readonly identitytoken?: string;
  readonly registrytoken?: string;
}

/** Username that marks the secret as an identity token. Source: docker-credential-helpers. */
const TOKEN_USER = "<token>";
const NOT_FOUND = /credentials not found/i;

/**
 * Runs `docker-credential-NAME get`. Returns undefined if the helper has no credentials for the
 * registry, and throws with the helper's message if it fails.
 * Source: docker-credential-helpers, README.
 */
export async function queryCredentialHelper(
  name: string,
  registry: string,
  cli: Pick<CliEnvironment, "runProgram">,
): Promise<Credentials | undefined> {
  const program = `docker-credential-${name}`;
  if (!/^[\w.-]+$/.test(name)) throw new Error(`"${name}" is not the name of a credential helper`);
  const { exitCode, stdout, stderr } = await cli
    .runProgram(program, ["get"], registry)
    .catch((error: unknown) => {
      throw new Error(`${program} cannot be run: ${messageOf(error)}`, { cause: error });
    });
  if (exitCode !== 0) {
    const message = `${stdout}${stderr}`.trim();
    if (NOT_FOUND.test(message)) return undefined;
    throw new Error(`${program} failed: ${message || `exit status ${exitCode}`}`);
  }
  const { Username: username, Secret: secret } = parseHelperOutput(program, stdout);
  if (typeof username !== "string" || typeof secret !== "string" || secret === "") return undefined;
  return username === TOKEN_USER ? { identitytoken: secret } : { username, password: secret };
}

/** The output contains the secret, so errors must not quote it. */
function parseHelperOutput(program: string, stdout: string): Readonly<Record<string, unknown>> {
  const output = objectIn(stdout);
  if (output) return output;
  throw new Error(`${program} failed: its output is not a JSON object`);
}
