// Source: OCI distribution specification, "Pull", and distribution's "Token Authentication Specification".

import { lookup } from "node:dns/promises";
import { readFile, readdir } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { BlockList } from "node:net";
import { join } from "node:path";
import { OperationalError, messageOf } from "../../../../base/errors.ts";
import {
  DEFAULT_REGISTRY,
  isDigest,
  isImageName,
  isTag,
  registryOf,
  splitReference,
} from "../../../../model/images/reference.ts";
import { requestUrl } from "../../../../rpc/outgoing/request.ts";
import { JsonView } from "../../../../worker/engine/json-view.ts";
import { OCI_INDEX, OCI_MANIFEST, readDocument } from "../manifest.ts";

const SILENCE_MS = 20_000;
const MAX_REDIRECTS = 5;
/** The engine's folder for the authorities of private registries. */
const AUTHORITIES = "/etc/docker/certs.d";
const ACCEPT = [
  OCI_INDEX,
  OCI_MANIFEST,
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

type Method = "GET" | "HEAD";

interface Repository {
  readonly host: string;
  readonly name: string;
  readonly login: JsonView;
  /** The engine lists the registry as insecure. */
  readonly allowsHttp: boolean;
  readonly authorities: readonly string[];
}

/** Reads one repository without an engine, which holds only one platform of a reference. */
export class RegistryClient {
  readonly #repository: Repository;
  readonly #signal: AbortSignal;
  #scheme = "https";
  #authorization = "";

  private constructor(repository: Repository, signal: AbortSignal) {
    this.#repository = repository;
    this.#signal = signal;
  }

  /** `info` is the engine's response to `/info`. */
  static async open(
    image: string,
    registryAuth: string,
    info: JsonView,
    signal: AbortSignal,
  ): Promise<RegistryClient> {
    const registry = registryOf(image);
    const { name } = splitReference(image);
    if (!isImageName(name) || !/^[\w[][\w.:\]-]*$/.test(registry))
      throw new OperationalError("invalidArgument", "the image's name is invalid");
    const isDefault = registry === DEFAULT_REGISTRY;
    const host = isDefault ? new URL(info.at("IndexServerAddress").text()).host : registry;
    const repository = {
      host,
      name: isDefault && !name.includes("/") ? `library/${name}` : name,
      login: JsonView.parse(Buffer.from(registryAuth, "base64url").toString()),
      allowsHttp: !isDefault && (await isInsecure(host, info.at("RegistryConfig"))),
      authorities: await authoritiesOf(host),
    };
    return new RegistryClient(repository, signal);
  }

  /** The caller verifies the digest. */
  async read(kind: "manifests" | "blobs", reference: string): Promise<AsyncIterable<Uint8Array>> {
    return bodyOf(await this.#ask("GET", `${kind}/${reference}`));
  }

  /** Downloads no manifest. */
  async digestOf(tag: string): Promise<string> {
    if (!isTag(tag)) throw new OperationalError("invalidArgument", "the image's tag is invalid");
    const { headers } = bodyOf(await this.#ask("HEAD", `manifests/${tag}`)).destroy();
    const digest = String(headers["docker-content-digest"]);
    if (!isDigest(digest)) throw new OperationalError("unknown", "the registry names no digest");
    return digest;
  }

  async #ask(method: Method, item: string): Promise<IncomingMessage> {
    const { host, name, allowsHttp } = this.#repository;
    const get = () =>
      this.#get(
        new URL(`${this.#scheme}://${host}/v2/${name}/${item}`),
        this.#authorization,
        method,
      );
    let response = await get().catch((error: unknown) => {
      if (!allowsHttp || this.#scheme === "http") throw error;
      this.#scheme = "http";
      return get();
    });
    if (response.statusCode === 401) {
      response.destroy();
      this.#authorization = await this.#authorize(response.headers["www-authenticate"] ?? "");
      response = await get();
    }
    return response;
  }

  async #authorize(challenge: string): Promise<string> {
    const { login, name } = this.#repository;
    const user = login.at("username").text();
    const password = login.at("password").text();
    const pair = user
      ? Buffer.from(`${user}:${password}`).toString("base64")
      : login.at("auth").text();
    const basic = pair && `Basic ${pair}`;
    if (!/^bearer /i.test(challenge)) return basic;
    const given = login.at("registrytoken").text();
    if (given !== "") return `Bearer ${given}`;
    const url = new URL(/realm="([^"]*)"/i.exec(challenge)?.[1] ?? "");
    url.searchParams.set("service", /service="([^"]*)"/i.exec(challenge)?.[1] ?? "");
    url.searchParams.set("scope", `repository:${name}:pull`);
    const grant = JsonView.parse(String(await readDocument(bodyOf(await this.#get(url, basic)))));
    return `Bearer ${grant.at("token").text() || grant.at("access_token").text()}`;
  }

  /** Follows redirects. Another origin gets no credentials. */
  async #get(
    url: URL,
    authorization: string,
    method: Method = "GET",
    count = 0,
  ): Promise<IncomingMessage> {
    const { allowsHttp, authorities } = this.#repository;
    if (url.protocol !== "https:" && !allowsHttp)
      throw new OperationalError("unknown", "the registry refers to an address without HTTPS");
    const response = await requestUrl(url, {
      method,
      authorities,
      signal: this.#signal,
      silenceMs: SILENCE_MS,
      headers: { accept: ACCEPT, ...(authorization && { authorization }) },
    }).catch((cause: unknown) => {
      throw new OperationalError("unknown", `cannot reach the registry: ${messageOf(cause)}`);
    });
    const { statusCode = 0, headers } = response;
    if (Math.floor(statusCode / 100) !== 3 || !headers.location || count === MAX_REDIRECTS)
      return response;
    response.destroy();
    const next = new URL(headers.location, url);
    if (next.origin === url.origin) return this.#get(next, authorization, method, count + 1);
    const foreign = await this.#get(next, "", method, count + 1);
    // Its challenge would choose the address that receives the login.
    delete foreign.headers["www-authenticate"];
    return foreign;
  }
}

/** Never quotes a body: a deployer chooses the registry, and reads the error. */
function bodyOf(response: IncomingMessage): IncomingMessage {
  const { statusCode = 0 } = response;
  if (statusCode === 200) return response;
  response.destroy();
  const advice = [401, 403].includes(statusCode)
    ? ": log in, and deploy with --with-registry-auth"
    : "";
  throw new OperationalError("unknown", `the registry answers with HTTP ${statusCode}${advice}`);
}

async function isInsecure(host: string, settings: JsonView): Promise<boolean> {
  const isSecure = settings.at("IndexConfigs", host).fields()["Secure"];
  if (isSecure !== undefined) return isSecure === false;
  const familyOf = (address: string) => (address.includes(":") ? "ipv6" : "ipv4");
  const subnets = new BlockList();
  for (const each of settings.at("InsecureRegistryCIDRs").items()) {
    const [address = "", bits] = each.text().split("/");
    subnets.addSubnet(address, Number(bits), familyOf(address));
  }
  const hostname = new URL(`https://${host}`).hostname.replace(/^\[|\]$/g, "");
  const found = await lookup(hostname, { all: true }).catch(() => []);
  return (
    found.length > 0 && found.every(({ address }) => subnets.check(address, familyOf(address)))
  );
}

async function authoritiesOf(host: string): Promise<readonly string[]> {
  const folder = join(AUTHORITIES, host);
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith(".crt"));
  return Promise.all(names.map((name) => readFile(join(folder, name), "utf8")));
}
