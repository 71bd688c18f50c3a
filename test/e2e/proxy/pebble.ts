import type { ChildProcess } from "node:child_process";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../rig/host.ts";
import { installPackages, onPath } from "../rig/prerequisites.ts";
import { run, until } from "../rig/shell.ts";
import { send } from "./client.ts";

const ACME_PORT = 14_000;
const MANAGEMENT_PORT = 15_000;
const DNS_MANAGEMENT_PORT = 8055;
const DNS = "127.0.0.1:8053";

/** Let's Encrypt's test server, on a host of the rig. */
export class Pebble {
  readonly directoryUrl: string;
  /** File with the certificate of the server itself. */
  readonly serverCa: string;
  readonly #host: Host;
  readonly #logFile: string;
  #server: ChildProcess | undefined;

  private constructor(host: Host) {
    this.#host = host;
    this.directoryUrl = `https://${host.address}:${ACME_PORT}/dir`;
    this.serverCa = join(host.directory, "pebble.crt");
    this.#logFile = join(host.directory, "pebble.log");
  }

  /** All names resolve to `target`, unless it asks another `nameServer`. */
  static async start(host: Host, target: string, nameServer = DNS): Promise<Pebble> {
    for (const name of ["pebble", "openssl"])
      if (!(await onPath(name))) await installPackages([name]);
    const pebble = new Pebble(host);
    const [config, key] = [join(host.directory, "pebble.json"), join(host.directory, "pebble.key")];
    await run([
      ..."openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256".split(" "),
      ...["-subj", "/CN=pebble", "-addext", `subjectAltName=IP:${host.address},IP:127.0.0.1`],
      ...["-keyout", key, "-out", pebble.serverCa],
    ]);
    const settings = {
      listenAddress: `:${ACME_PORT}`,
      managementListenAddress: `:${MANAGEMENT_PORT}`,
      certificate: pebble.serverCa,
      privateKey: key,
      httpPort: 80,
      tlsPort: 443,
    };
    writeFileSync(config, JSON.stringify({ pebble: settings }));
    const unused = ["-http01", "", "-https01", "", "-tlsalpn01", "", "-defaultIPv6", ""];
    await pebble.#spawn(["pebble-challtestsrv", "-dns01", DNS, "-defaultIPv4", target, ...unused]);
    pebble.#server = await pebble.#spawn([
      ...["env", "PEBBLE_VA_NOSLEEP=1", "pebble", "-config", config, "-dnsserver", nameServer],
    ]);
    await until("pebble answers", async () => (await pebble.root().catch(() => "")) !== "");
    return pebble;
  }

  /** The root of the certificates that it issues. */
  async root(): Promise<string> {
    const { address } = this.#host;
    const ca = readFileSync(this.serverCa, "utf8");
    return (await send({ address, port: MANAGEMENT_PORT, host: address, path: "/roots/0", ca }))
      .text;
  }

  /** Counts the lines of its log that contain `text`. */
  count(text: string): number {
    return readFileSync(this.#logFile, "utf8").split(text).length - 1;
  }

  /** A restart would lose its accounts and its root. */
  pause(): void {
    this.#server?.kill("SIGSTOP");
  }

  resume(): void {
    this.#server?.kill("SIGCONT");
  }

  /** Validations wait for their connections until `endFaults`. */
  holdValidations(): Promise<void> {
    return this.#filter("output", "tcp dport 80 drop");
  }

  /** The server is down for its clients until `endFaults`. */
  refuseConnections(): Promise<void> {
    return this.#filter("input", `tcp dport ${ACME_PORT} reject with tcp reset`);
  }

  async endFaults(): Promise<void> {
    await this.#host.exec(["nft", "delete table inet faults"]);
  }

  async resolve(name: string, address: string): Promise<void> {
    await this.#changeDns("/clear-a", { host: name });
    await this.#changeDns("/add-a", { host: name, addresses: [address] });
  }

  /** A shell command for Certbot that publishes a DNS challenge. */
  get dnsHook(): string {
    const record = `printf '{"host":"_acme-challenge.%s.","value":"%s"}' "$CERTBOT_DOMAIN" "$CERTBOT_VALIDATION"`;
    return `${record} | curl -sS --noproxy '*' -d @- http://${this.#host.address}:${DNS_MANAGEMENT_PORT}/set-txt`;
  }

  breakDns(name: string): Promise<void> {
    return this.#changeDns("/set-servfail", { host: name });
  }

  async #changeDns(path: string, change: object): Promise<void> {
    const { address } = this.#host;
    const body = JSON.stringify(change);
    await send({ address, port: DNS_MANAGEMENT_PORT, host: address, path, body });
  }

  async #filter(hook: string, rule: string): Promise<void> {
    const chain = `chain faults { type filter hook ${hook} priority 0; ${rule}; }`;
    await this.#host.exec(["nft", `table inet faults { ${chain}; }`]);
  }

  async #spawn(argv: readonly string[]): Promise<ChildProcess> {
    const log = openSync(this.#logFile, "a");
    const child = await this.#host.spawn(argv, { stdio: ["ignore", log, log] });
    closeSync(log);
    return child;
  }
}
