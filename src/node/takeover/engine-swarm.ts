import { join } from "node:path";
import { OperationalError, messageOf } from "../../base/errors.ts";
import {
  exists,
  makeDirectories,
  readFileIfExists,
  writeFileAtomically,
} from "../../system/real/files.ts";
import { parseUnlockKey } from "../../system/unlock-key.ts";
import type { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import { JsonView } from "../../worker/engine/json-view.ts";
import { resolveDataPath } from "../addresses/data-path.ts";
import { joinAddresses } from "../addresses/resolve.ts";
import type { Identity } from "./identity.ts";

// Source: moby daemon/cluster; swarmkit node and ca/certificates.go.
const ADDRESSES = "docker-state.json";
const PEERS = "state.json";
const ROOT = "certificates/swarm-root-ca.crt";
const CERTIFICATE = "certificates/swarm-node.crt";
const KEY = "certificates/swarm-node.key";

/** The text is Docker's. Source: moby/moby#34140. */
const STUCK = "context deadline exceeded";

/** The swarm mode of this host's Docker Engine. */
export class EngineSwarm {
  readonly #http: DockerHttp;
  #folder: string | undefined;

  constructor(http: DockerHttp) {
    this.#http = http;
  }

  /** Returns undefined outside a swarm. Reads files, because a manager's API waits for a leader. */
  async identity(signal: AbortSignal): Promise<Identity | undefined> {
    const folder = await this.#findFolder(signal);
    const read = (name: string) => readFileIfExists(join(folder, name));
    const [addresses, peers, root, certificate, key] = await Promise.all(
      [ADDRESSES, PEERS, ROOT, CERTIFICATE, KEY].map(read),
    );
    if (!addresses || !root || !certificate || !key) return undefined;
    const field = (name: string): string => JsonView.parse(addresses).at(name).text();
    const known = JsonView.parse(peers ?? "").items();
    const managers = [...known.map((peer) => peer.at("addr").text()), field("RemoteAddr")];
    const remote = managers.filter((address) => address !== "");
    const advertised = field("AdvertiseAddr") || field("LocalAddr");
    const { listen, advertise } = await joinAddresses(field("ListenAddr"), advertised, remote);
    return {
      credentials: { root, certificate, key },
      listenAddress: listen,
      advertiseAddress: advertise,
      dataPath: resolveDataPath(field("DataPathAddr") || undefined, advertise),
      managers: remote,
    };
  }

  async unlockKey(signal: AbortSignal): Promise<Uint8Array> {
    const answer = await this.#http.call({ path: "/swarm/unlockkey" }, signal);
    return parseUnlockKey(answer.at("UnlockKey").text());
  }

  async leave(signal: AbortSignal): Promise<void> {
    try {
      await this.#http.call({ method: "POST", path: "/swarm/leave?force=true" }, signal);
    } catch (cause) {
      if (!messageOf(cause).includes(STUCK)) throw cause;
      const text = `The engine cannot stop its swarm mode (${STUCK}). If this repeats, run "systemctl restart docker"`;
      throw new OperationalError("unavailable", text, { cause });
    }
  }

  /** dockerd uses the certificate that it finds, so it needs no token. It seals the key itself. */
  async join(identity: Identity, manager: string, signal: AbortSignal): Promise<void> {
    const { credentials, dataPath } = identity;
    const folder = await this.#findFolder(signal);
    await makeDirectories(join(folder, "certificates"), 0o700);
    await writeFileAtomically(join(folder, ROOT), credentials.root, "open");
    await writeFileAtomically(join(folder, CERTIFICATE), credentials.certificate, "open");
    await writeFileAtomically(join(folder, KEY), credentials.key, "secret");
    const body = {
      ListenAddr: identity.listenAddress,
      AdvertiseAddr: identity.advertiseAddress,
      DataPathAddr: dataPath.isExplicit ? dataPath.address : "",
      RemoteAddrs: [manager],
    };
    await this.#http.call({ method: "POST", path: "/swarm/join", body }, signal);
  }

  async #findFolder(signal: AbortSignal): Promise<string> {
    if (this.#folder !== undefined) return this.#folder;
    const root = (await this.#http.call({ path: "/info" }, signal)).at("DockerRootDir").text();
    if (await exists(root)) return (this.#folder = join(root, "swarm"));
    const text = `skeind cannot see the engine's directory ${root}: run it as root on the host`;
    throw new OperationalError("failedPrecondition", text);
  }
}
