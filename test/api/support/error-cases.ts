import {
  JSON_TYPE,
  get,
  post,
  remove,
  setUp,
  filtered,
  template,
  service,
  CREATE,
  base64,
  SHOWS_TOKEN_FORMAT,
  NAMES_PARAMETER,
  FROM_ENGINE,
  STATES_NAME_RULE,
  type ErrorCase,
  type ErrorCaseGroup,
} from "./error-case.ts";
import { SERVICES, UPDATES } from "./service-error-cases.ts";

const LISTEN = { ListenAddr: "0.0.0.0:2377" };

/** Sent before the swarm is initialized. */
export const ERRORS_OUTSIDE_SWARM: ErrorCaseGroup = {
  title: "Outside a swarm",
  cases: [
    ...["/swarm", "/services", "/nodes", "/tasks", "/secrets", "/configs", "/swarm/unlockkey"].map(
      (path) => get(`${path} without a swarm`, path),
    ),
    get("a service", "/services/x"),
    get("a task", "/tasks/x"),
    get("a service's logs", "/services/x/logs?stdout=1"),
    post("creating a service", CREATE, service("web")),
    post("creating a secret", "/secrets/create", { Name: "s", Data: base64("x") }),
    post("creating an overlay network", "/networks/create", {
      Name: "o",
      Driver: "overlay",
    }),
    remove("removing a node", "/nodes/x"),
    post("leaving the swarm", "/swarm/leave", {}),
    post("unlocking a swarm", "/swarm/unlock", { UnlockKey: "x" }),
    post("updating a swarm", "/swarm/update?version=1", {}),
    post("init: no address to listen on", "/swarm/init", {}),
    post("init: an invalid address to listen on", "/swarm/init", { ListenAddr: "no address" }),
    post("init: an invalid address to advertise", "/swarm/init", {
      ...LISTEN,
      AdvertiseAddr: "nonsense",
    }),
    post("init: the unspecified address to advertise", "/swarm/init", {
      ...LISTEN,
      AdvertiseAddr: "0.0.0.0",
    }),
    post("init: an unknown availability", "/swarm/init", { ...LISTEN, Availability: "asleep" }),
    post("init: a spec of another name", "/swarm/init", { ...LISTEN, Spec: { Name: "other" } }),
    post("init: a low data path port", "/swarm/init", { ...LISTEN, DataPathPort: 80 }),
    post("init: a high data path port", "/swarm/init", { ...LISTEN, DataPathPort: 60000 }),
    post("init: an invalid pool", "/swarm/init", { ...LISTEN, DefaultAddrPool: ["nonsense"] }),
    post("init: a pool smaller than its subnets", "/swarm/init", {
      ...LISTEN,
      DefaultAddrPool: ["10.0.0.0/26"],
    }),
    post("init: subnets too small", "/swarm/init", {
      ...LISTEN,
      DefaultAddrPool: ["10.0.0.0/8"],
      SubnetSize: 30,
    }),
    post("join: no manager address", "/swarm/join", { ...LISTEN, JoinToken: "x" }),
    post(
      "join: an invalid token",
      "/swarm/join",
      { ...LISTEN, RemoteAddrs: ["127.0.0.1:1"], JoinToken: "nonsense" },
      SHOWS_TOKEN_FORMAT,
    ),
    post("join: an unknown availability", "/swarm/join", {
      ...LISTEN,
      RemoteAddrs: ["127.0.0.1:1"],
      JoinToken: "x",
      Availability: "asleep",
    }),
  ],
};

const TRANSPORT: ErrorCaseGroup = {
  title: "Malformed requests",
  cases: [
    get("a version too new", "/v9.99/services"),
    get("a version too old", "/v1.11/services"),
    get("an unknown path", "/nowhere"),
    get("an unknown path with a version", "/v1.41/nowhere"),
    get("a trailing slash", "/services/"),
    { what: "an unknown method", method: "PUT", path: "/services" },
    post("no body", CREATE),
    { what: "a truncated body", method: "POST", path: CREATE, body: "{" },
    { what: "two bodies", method: "POST", path: CREATE, body: "{} {}" },
    { what: "a body of another type", ...json("[]") },
    { what: "a name that is a number", ...json('{"Name":5}') },
    {
      what: "a negative count of replicas",
      ...json('{"Mode":{"Replicated":{"Replicas":-1}}}'),
    },
    {
      what: "a content type other than JSON",
      method: "POST",
      path: CREATE,
      body: "{}",
      headers: { "Content-Type": "text/plain" },
    },
    get("filters that are not JSON", "/services?filters=nonsense"),
    get("filters that are a list", "/services?filters=[]"),
    get("an invalid flag", "/services?status=perhaps"),
    get("an unknown filter of services", filtered("/services", { colour: ["red"] })),
    get("an unknown filter of tasks", filtered("/tasks", { colour: ["red"] })),
    get("an unknown filter of nodes", filtered("/nodes", { colour: ["red"] })),
    get("an unknown filter of secrets", filtered("/secrets", { colour: ["red"] })),
    get("an unknown filter of configs", filtered("/configs", { colour: ["red"] })),
    get("an unknown filter of networks", filtered("/networks", { colour: ["red"] })),
    get("an unknown task state", filtered("/tasks", { "desired-state": ["perhaps"] })),
    get("tasks of a service that does not exist", filtered("/tasks", { service: ["nobody"] })),
    get("tasks of a node that does not exist", filtered("/tasks", { node: ["nobody"] })),
    get("nodes of an unknown role", filtered("/nodes", { role: ["king"] })),
    get("nodes of an unknown membership", filtered("/nodes", { membership: ["perhaps"] })),
    get("events with an invalid since", "/events?since=yesterday", NAMES_PARAMETER),
    get("events with until before since", "/events?since=20&until=10"),
    get("events with invalid filters", "/events?filters=nonsense"),
  ],
};

function json(body: string): ErrorCase {
  return { method: "POST", path: CREATE, body, headers: JSON_TYPE };
}

const NOT_FOUND: ErrorCaseGroup = {
  title: "Objects that do not exist",
  cases: [
    ...["service", "task", "node", "secret", "config", "network"].map((kind) =>
      get(`a ${kind}`, `/${kind}s/nobody`),
    ),
    get("a node called self", "/nodes/self"),
    get("a network in the swarm's scope", "/networks/nobody?scope=swarm"),
    get("a network of the swarm in the host's scope", "/networks/ingress?scope=local"),
    ...["service", "node", "secret", "config", "network"].map((kind) =>
      remove(`removing a ${kind}`, `/${kind}s/nobody`),
    ),
    post("updating a service", "/services/nobody/update?version=1", service("nobody")),
    post("updating a node", "/nodes/nobody/update?version=1", {
      Role: "worker",
      Availability: "active",
    }),
    post("updating a secret", "/secrets/nobody/update?version=1", { Name: "nobody" }),
    post("updating a config", "/configs/nobody/update?version=1", { Name: "nobody" }),
    get("a service's logs", "/services/nobody/logs?stdout=1"),
    get("a task's logs", "/tasks/nobody/logs?stdout=1"),
    get("a container", "/containers/nobody/json"),
    post("an exec", "/exec/nobody/start", { Detach: true }),
    get("an image", "/images/nobody/json"),
    get("a volume", "/volumes/nobody", FROM_ENGINE),
    remove("removing a predefined network", "/networks/host"),
  ],
};

const SWARM: ErrorCaseGroup = {
  title: "The swarm",
  cases: [
    { method: "GET", path: "/swarm", keep: "swarm" },
    post("init: in a swarm already", "/swarm/init", LISTEN),
    post("join: in a swarm already", "/swarm/join", {
      ...LISTEN,
      RemoteAddrs: ["x:1"],
      JoinToken: "x",
    }),
    post("leave: the last manager", "/swarm/leave", {}),
    post("unlock: not locked", "/swarm/unlock", { UnlockKey: "x" }),
    post("update: no version", "/swarm/update", {}),
    post("update: an invalid version", "/swarm/update?version=x", {}),
    post("update: a mismatched version", "/swarm/update?version=999999", {}),
    post("update: an invalid flag", "/swarm/update?version=1&rotateWorkerToken=perhaps", {}),
    post("update: another name", "/swarm/update?version={swarm.version}", { Name: "other" }),
    post("update: a certificate expiry of one minute", "/swarm/update?version={swarm.version}", {
      CAConfig: { NodeCertExpiry: 60e9 },
    }),
    post("update: a negative heartbeat", "/swarm/update?version={swarm.version}", {
      Dispatcher: { HeartbeatPeriod: -1 },
    }),
    post("update: an external CA of an unknown kind", "/swarm/update?version={swarm.version}", {
      CAConfig: { ExternalCAs: [{ Protocol: "x", URL: "https://x" }] },
    }),
    post("update: a CA's key without its certificate", "/swarm/update?version={swarm.version}", {
      CAConfig: { SigningCAKey: "key" },
    }),
    post("update: an invalid CA certificate", "/swarm/update?version={swarm.version}", {
      CAConfig: { SigningCACert: "certificate", SigningCAKey: "key" },
    }),
  ],
};

function stored(kind: "secret" | "config", tooLarge: number): ErrorCaseGroup {
  const path = `/${kind}s`;
  const create = `${path}/create`;
  const update = `${path}/{${kind}}/update`;
  const Data = base64("data");
  return {
    title: kind === "secret" ? "Secrets" : "Configs",
    cases: [
      setUp(create, { Name: kind, Data }, kind),
      { method: "GET", path: `${path}/${kind}`, keep: kind },
      post("a name that is taken", create, { Name: kind, Data }),
      post("no name", create, { Data }),
      post("an invalid name", create, { Name: "not valid!", Data }),
      post("a name too long", create, { Name: "a".repeat(65), Data }),
      post("no data", create, { Name: "empty" }),
      post("data too large", create, { Name: "large", Data: base64("x".repeat(tooLarge)) }),
      post("data that is not encoded", create, { Name: "plain", Data: "!" }),
      post("no version", update, { Name: kind }),
      post("an invalid version", `${update}?version=x`, { Name: kind }),
      post("a mismatched version", `${update}?version=999999`, {
        Name: kind,
        Labels: { a: "b" },
      }),
      post("another name", `${update}?version={${kind}.version}`, { Name: "other" }),
      post("other data", `${update}?version={${kind}.version}`, {
        Name: kind,
        Data: base64("other"),
      }),
      setUp(CREATE, serviceUsing(kind)),
      remove(`removing a ${kind} in use`, `${path}/{${kind}}`),
    ],
  };
}

function serviceUsing(kind: "secret" | "config"): object {
  const [field, name] = kind === "secret" ? ["Secrets", "Secret"] : ["Configs", "Config"];
  const reference = {
    [`${name}ID`]: `{${kind}}`,
    [`${name}Name`]: kind,
    File: { Name: "file", UID: "0", GID: "0", Mode: 292 },
  };
  return service(`holds-${kind}`, { TaskTemplate: template({}, { [field ?? ""]: [reference] }) });
}

const CREATE_NETWORK = "/networks/create";
const network = (name: string, fields: object = {}): object => ({
  Name: name,
  Driver: "overlay",
  ...fields,
});

const NETWORKS: ErrorCaseGroup = {
  title: "Networks",
  cases: [
    setUp(CREATE_NETWORK, network("net")),
    post("a name that is taken", CREATE_NETWORK, network("net")),
    post("no name", CREATE_NETWORK, network(""), STATES_NAME_RULE),
    post("a name of spaces", CREATE_NETWORK, network("  "), STATES_NAME_RULE),
    post("a second ingress network", CREATE_NETWORK, network("i", { Ingress: true })),
    post("an attachable ingress network", CREATE_NETWORK, {
      ...network("i", { Ingress: true, Attachable: true }),
    }),
    post("an invalid subnet", CREATE_NETWORK, {
      ...network("bad", { IPAM: { Config: [{ Subnet: "nonsense" }] } }),
    }),
    post("a gateway outside its subnet", CREATE_NETWORK, {
      ...network("bad", { IPAM: { Config: [{ Subnet: "10.9.0.0/24", Gateway: "10.8.0.1" }] } }),
    }),
    post("a subnet with host bits set", CREATE_NETWORK, {
      ...network("bad", { IPAM: { Config: [{ Subnet: "10.9.0.5/24" }] } }),
    }),
    post("an invalid range and auxiliary address", CREATE_NETWORK, {
      ...network("bad", {
        IPAM: {
          Config: [
            {
              Subnet: "10.9.0.0/24",
              IPRange: "10.8.0.0/16",
              AuxiliaryAddresses: { host: "nonsense" },
            },
          ],
        },
      }),
    }),
    setUp(
      CREATE,
      service("uses-net", { TaskTemplate: template({ Networks: [{ Target: "net" }] }) }),
    ),
    remove("removing a network in use", "/networks/net"),
    remove("removing the ingress network while in use", "/networks/ingress"),
  ],
};

/** Sent to the only manager. `{node}` is its id. */
const NODES: ErrorCaseGroup = {
  title: "Nodes",
  cases: [
    { method: "GET", path: "/nodes/{node}", keep: "node" },
    post("no version", "/nodes/{node}/update", { Role: "manager", Availability: "active" }),
    post("an invalid version", "/nodes/{node}/update?version=x", {
      Role: "manager",
      Availability: "active",
    }),
    post("a mismatched version", "/nodes/{node}/update?version=999999", {
      Role: "manager",
      Availability: "active",
    }),
    post("an empty spec", "/nodes/{node}/update?version={node.version}", {}),
    post("an unknown role", "/nodes/{node}/update?version={node.version}", {
      Role: "king",
      Availability: "active",
    }),
    post("no availability", "/nodes/{node}/update?version={node.version}", { Role: "manager" }),
    post("an unknown availability", "/nodes/{node}/update?version={node.version}", {
      Role: "manager",
      Availability: "asleep",
    }),
    post("demoting the last manager", "/nodes/{node}/update?version={node.version}", {
      Role: "worker",
      Availability: "active",
    }),
    remove("removing a manager", "/nodes/{node}"),
    remove("removing a manager by force", "/nodes/{node}?force=1"),
  ],
};

/** Sent to a manager, in this order. */
export const ERRORS_ON_MANAGER: readonly ErrorCaseGroup[] = [
  TRANSPORT,
  NOT_FOUND,
  SWARM,
  SERVICES,
  UPDATES,
  stored("secret", 512_000),
  stored("config", 1_024_000),
  NETWORKS,
  NODES,
];
