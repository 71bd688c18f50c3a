import { OperationalError } from "../../../../base/errors.ts";
import type { RepositoryAccess } from "../../../../model/generated/types.ts";
import { JsonView } from "../../../../worker/engine/json-view.ts";
import { parseCredentials } from "../../../../model/backups/location.ts";

/** Source: restic's manual, "Scripting". */
const STATUS = { incomplete: 3, noRepository: 10, locked: 11, wrongPassword: 12 };
/** The cause may be at either end: the last line is restic's own conclusion. */
const LINES_PER_END = 2;
const MAX_LINE_CHARS = 300;
const RETRY = /^(.+?) returned error, retrying after (\S+): (.*)/;
const NO_SPACE = "no space left on device";
const NO_CONFIG = "repository already contains keys";

export const KILLED = "restic was killed: check the node's free memory";

/** Turns the error output and the exit status of one run of restic into an error. */
export class ResticErrors {
  readonly #access: RepositoryAccess;
  readonly #lines = new Set<string>();
  readonly #mayMissFiles: boolean;
  #storageError: string | undefined;
  #hasUnreadFiles = false;

  constructor(
    access: RepositoryAccess,
    { mayMissFiles = false }: { readonly mayMissFiles?: boolean },
  ) {
    this.#access = access;
    this.#mayMissFiles = mayMissFiles;
  }

  /** Restic itself would retry for 15 minutes. */
  get isStorageDown(): boolean {
    return this.#storageError !== undefined;
  }

  add(line: string): void {
    const json = JsonView.parse(line);
    const fileError = json.at("error", "message").text();
    // Files may vanish during a live backup.
    if (json.at("during").text() !== "restore" && fileError.endsWith("no such file or directory"))
      return;
    this.#hasUnreadFiles ||= fileError !== "";
    const text = this.#clean(fileError || json.at("message").text() || line);
    const [, request, delay = "", cause] = RETRY.exec(text) ?? [];
    if (request === undefined) {
      if (text !== "") this.#lines.add(text);
      if (this.#lines.size > 2 * LINES_PER_END)
        this.#lines.delete([...this.#lines][LINES_PER_END] ?? "");
      return;
    }
    // The delay doubles, so one of 30 s follows about as long a time of failures.
    const isLate = /^(\d+m\d|[3-5]\d(\.\d+)?s)/.test(delay);
    if (isLate || request.includes("<config/")) this.#storageError ??= cause;
  }

  /** `status` is null after a signal. */
  check(status: number | null): void {
    const { url } = this.#access;
    if (status === 0) return;
    if (status === STATUS.incomplete && this.#mayMissFiles && !this.#hasUnreadFiles) return;
    if (this.#storageError !== undefined)
      throw new OperationalError("failedPrecondition", `cannot use ${url}: ${this.#storageError}`);
    const full = [...this.#lines].find((line) => line.endsWith(NO_SPACE));
    if (full !== undefined) {
      const isStore = full.startsWith("Save(") || full.includes(url);
      const fix = isStore
        ? `enlarge the storage of ${url}`
        : `free some space (${full.replace(`: ${NO_SPACE}`, "")})`;
      throw new OperationalError("failedPrecondition", `${NO_SPACE}: ${fix}`);
    }
    if ([...this.#lines].some((line) => line.endsWith(NO_CONFIG)))
      throw new OperationalError(
        "failedPrecondition",
        `${url} lacks its file "config", as after an interrupted creation: move that directory away, and try again`,
      );
    switch (status) {
      case STATUS.noRepository: {
        const fix = url.startsWith("/")
          ? "mount the same directory on every node"
          : "check the location";
        throw new OperationalError("notFound", `there are no backups at ${url}: ${fix}`);
      }
      case STATUS.wrongPassword:
        throw new OperationalError(
          "permissionDenied",
          `the key does not open ${url}: use --key-file with the key of these backups`,
        );
      case STATUS.locked:
        throw new OperationalError(
          "aborted",
          `another restic has locked ${url}: the lock of a dead one expires after 30 minutes`,
        );
      case null:
        throw new OperationalError("failedPrecondition", KILLED);
      default:
        throw new OperationalError(
          "failedPrecondition",
          `restic failed: ${[...this.#lines].join("; ") || `status ${status}`}`,
        );
    }
  }

  /** A server's response may repeat a credential, and a file's name may contain anything. */
  #clean(text: string): string {
    const { AWS_DEFAULT_REGION: _region, ...secrets } = parseCredentials(
      this.#access.credentials,
    ).variables;
    return Object.values(secrets)
      .reduce((rest, secret) => rest.replaceAll(secret, "***"), text)
      .replace(/\p{Cc}+/gu, " ")
      .trim()
      .slice(0, MAX_LINE_CHARS);
  }
}
