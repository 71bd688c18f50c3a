import { createHmac } from "node:crypto";
import type { RepositoryAccess } from "../../../../model/generated/types.ts";
import type { Destination } from "../../../../model/backups/location.ts";

/** Beside `images` in the backups of the state. Its passphrase is the key. */
export const STATE_FILE = "state.backup";

export function stateAccess({ location, credentials, key }: Destination): RepositoryAccess {
  return { url: below(location, "cluster"), credentials, password: key };
}

export function volumeAccess(
  { location, credentials, key }: Destination,
  name: string,
): RepositoryAccess {
  const password = createHmac("sha256", key).update(`volume ${name}`).digest("hex");
  return { url: below(location, `volumes/${name}`), credentials, password };
}

function below(location: string, path: string): string {
  return location.endsWith("/") ? location + path : `${location}/${path}`;
}
