/** The user's storage, with the key that opens all of its repositories. */
export interface Destination {
  readonly location: string;
  readonly credentials: string;
  readonly key: string;
}

export interface Credentials {
  readonly variables: Readonly<Record<string, string>>;
  readonly privateKey: string;
  readonly knownHosts: string;
  /** Authorities for an S3 server's certificate. */
  readonly certificates: string;
}

const MAX_LOCATION_CHARS = 500;
export const MAX_CREDENTIALS_CHARS = 16_384;

const LOCATIONS = [
  /^s3:(https?:\/\/)?[\w[][\w.:\]-]*\/[\w.-]+(\/[^\s?#]*)?$/,
  /^sftp:(\w[\w.-]*@)?\w[\w.-]*:[^@]+$/,
  /^sftp:\/\/(\w[\w.-]*@)?[\w[][\w.:\]-]*\/[^?#]+$/,
  /^\/[^/]/,
];
/** Other variables could make restic run a program. */
const VARIABLE =
  /^(?:export\s+)?(AWS_(?:ACCESS_KEY_ID|SECRET_ACCESS_KEY|SESSION_TOKEN|DEFAULT_REGION))\s*=\s*["']?([^\s"'\0]+)/i;
const PROFILE = /^\[[^\]\r\n]+\][ \t]*$/gm;
const HOST_KEY = /^(@\S+ )?[^#\s]+ (ssh|ecdsa|sk)-\S+ \S/;

export function parseCredentials(text: string): Credentials {
  const lines = text.split(/[\r\n]+/).map((line) => line.trim());
  const blocks = lines.join("\n").match(/-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----/g) ?? [];
  const blocksOf = (kind: string): string =>
    blocks.flatMap((block) => (block.endsWith(`${kind}-----`) ? `${block}\n` : [])).join("");
  const variables = lines.flatMap((line) => {
    const [, name, value] = VARIABLE.exec(line) ?? [];
    return name && value ? [[name.toUpperCase(), value] as const] : [];
  });
  return {
    variables: Object.fromEntries(variables),
    privateKey: blocksOf("PRIVATE KEY"),
    knownHosts: lines.filter((line) => HOST_KEY.test(line)).join("\n"),
    certificates: blocksOf("CERTIFICATE"),
  };
}

/** The result quotes neither argument, because either may contain a password. */
export function locationProblem(location: string, credentials: string): string | undefined {
  if (location.length > MAX_LOCATION_CHARS)
    return `location: it must have at most ${MAX_LOCATION_CHARS} characters`;
  if (/\p{Cc}/u.test(location) || !LOCATIONS.some((pattern) => pattern.test(location)))
    return "location: use s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH or /DIRECTORY, without a password";
  if (credentials.length > MAX_CREDENTIALS_CHARS)
    return `credentials: they must have at most ${MAX_CREDENTIALS_CHARS} characters`;
  if ((credentials.match(PROFILE) ?? []).length > 1)
    return "credentials: they have several profiles: give only the lines of one";
  const { variables, privateKey, knownHosts } = parseCredentials(credentials);
  // Without them, restic would ask the cloud's metadata service.
  if (
    location.startsWith("s3:") &&
    !(variables["AWS_ACCESS_KEY_ID"] && variables["AWS_SECRET_ACCESS_KEY"])
  )
    return "credentials: S3 needs the lines AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…: add --credentials-file FILE";
  if (location.startsWith("sftp:") && credentials !== "" && !(privateKey && knownHosts))
    return 'credentials: SFTP needs a private key without a passphrase, and the output of "ssh-keyscan HOST"';
  return undefined;
}
