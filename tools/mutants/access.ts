import { inModule, type Mutant } from "./mutant.ts";

/** Bugs in certificates, authorization and the HTTP API. */
export const ACCESS_MUTANTS: readonly Mutant[] = [
  ...inModule("manager/ca/admission", [
    {
      name: "token suffix ignored",
      bug: "A join token with extra characters is accepted.",
      find: "secret.length ^ guess.length",
      replace: "0",
    },
    {
      name: "empty token accepted",
      bug: "A cluster without tokens accepts the empty token.",
      find: " && secret.length > 0",
      replace: "",
    },
    {
      name: "worker token admits a manager",
      bug: "The worker token grants the manager role.",
      find: "return NodeRole.WORKER;",
      replace: "return NodeRole.MANAGER;",
    },
  ]),
  ...inModule(
    "rpc/authorize",
    [
      {
        name: "foreign certificate accepted",
        bug: "A certificate of another cluster is accepted.",
        find: "caller.organization !== organization",
        replace: "false",
      },
      {
        name: "removed node accepted",
        bug: "The certificate of a removed node stays valid.",
        find: "if (isRemoved(caller.nodeId))",
        replace: "if (false)",
      },
      {
        name: "demoted manager accepted",
        bug: "A certificate keeps the manager role after a demotion.",
        find: "wasDemoted ? NodeRole.WORKER : caller.role",
        replace: "caller.role",
      },
    ],
    ["rpc/grpc", "rpc/demotion"],
  ),
  ...inModule(
    "model/projects/delegation",
    [
      {
        name: "deployer's pins trusted",
        bug: "A deployer chooses the image of a privileged service.",
        find: "tags.has(tag)",
        replace: "true",
      },
      {
        name: "deployer's kinds trusted",
        bug: "A deployer exempts a privileged service from a rollback.",
        find: "kinds: (key, { keys }) => keys.has(key)",
        replace: "kinds: () => true",
      },
    ],
    ["manager/access/hostile.sim.long"],
  ),
  ...inModule(
    "manager/volumes/core/directories",
    [
      {
        name: "node's path trusted",
        bug: "A worker chooses a path on other hosts.",
        find: 'return view.homes.get(name)?.path ?? "";',
        replace:
          'return view.homes.get(name)?.path ?? view.nodes.all().flatMap(({ id }) => linkedPath(view, id, name) ?? [])[0] ?? "";',
      },
    ],
    ["manager/access/hostile.sim.long"],
  ),
  ...inModule("api/http/browser-guard", [
    {
      name: "foreign origin accepted",
      bug: "Any web page may call the API.",
      find: "hostOfOrigin(origin) !== host",
      replace: "false",
    },
    {
      name: "any host name accepted",
      bug: "DNS rebinding reaches the API.",
      find: "allowedHosts.includes(name)",
      replace: "true",
    },
  ]),
  ...inModule(
    "api/http/request-body",
    [
      {
        name: "large body read as empty",
        bug: "A body above the limit is not refused.",
        find: "if (size > maxBytes)",
        replace: "if (false)",
      },
      {
        name: "content type ignored",
        bug: "A form post is parsed as JSON.",
        find: 'if (type === "application/json")',
        replace: "if (true)",
      },
    ],
    ["api/http/request-body", "api/server"],
  ),
];
