/** A project, and how `compose config` is called in it. */
export interface Sample {
  /** By path below the project's directory. */
  readonly files: Readonly<Record<string, string>>;
  readonly flags?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Working directory below the project's directory. */
  readonly cwd?: string;
}

/** Name of the directory that holds a sample. Compose derives the name `myshop_1` from it. */
export const DIRECTORY = "My.Shop_1";

/** Returns a file with the service `web`, which has these fields and an image. */
export function web(fields = "", rest = ""): string {
  return `services:\n  web: {image: web${fields === "" ? "" : ", "}${fields}}\n${rest}`;
}

const tagged = (tag: string): string => `services: {web: {image: "web:${tag}"}}`;

/** Each sample has the tag of its service `web`, and the project's name if it is not the default. */
export const FILE_RULES: Readonly<Record<string, Sample & { tag: string; name?: string }>> = {
  "prefers compose.yml to docker-compose.yml": {
    files: { "compose.yml": tagged("a"), "docker-compose.yml": tagged("b") },
    tag: "a",
  },
  "prefers docker-compose.yml to docker-compose.yaml": {
    files: { "docker-compose.yml": tagged("a"), "docker-compose.yaml": tagged("b") },
    tag: "a",
  },
  "adds an override file, whatever the main file's name": {
    files: { "docker-compose.yml": tagged("a"), "compose.override.yaml": tagged("b") },
    tag: "b",
  },
  "accepts an override file that has only comments": {
    files: { "compose.yaml": tagged("a"), "compose.override.yaml": "# services:\n" },
    tag: "a",
  },
  "adds no override file to --file": {
    files: { "compose.yaml": tagged("a"), "compose.override.yaml": tagged("b") },
    flags: ["-f", "compose.yaml"],
    tag: "a",
  },
  "merges the documents of one file": {
    files: { "compose.yaml": `${tagged("a")}\n---\n${tagged("b")}` },
    tag: "b",
  },
  "searches parent directories, and prefers the .env of the working directory": {
    files: { "compose.yaml": tagged("${A}${B}"), ".env": "A=1\nB=1", "src/.env": "B=2" },
    cwd: "src",
    tag: "12",
  },
  "takes the name and .env from the directory of --file": {
    files: { "prod/c.yaml": tagged("${A:-0}${B}"), ".env": "A=1", "prod/.env": "B=2" },
    flags: ["-f", "prod/c.yaml"],
    tag: "02",
    name: "prod",
  },
  "takes the name and .env from --project-directory": {
    files: { "c.yaml": tagged("${A}"), ".env": "A=1", "prod/.env": "A=2" },
    flags: ["-f", "c.yaml", "--project-directory", "prod"],
    tag: "2",
    name: "prod",
  },
  "reads COMPOSE_FILE from .env": {
    files: { "a.yaml": tagged("a"), "b.yaml": tagged("b"), ".env": "COMPOSE_FILE=a.yaml:b.yaml" },
    tag: "b",
  },
  "splits COMPOSE_FILE at COMPOSE_PATH_SEPARATOR": {
    files: { "a.yaml": tagged("a"), "b.yaml": tagged("b") },
    env: { COMPOSE_FILE: "b.yaml;a.yaml", COMPOSE_PATH_SEPARATOR: ";" },
    tag: "a",
  },
  "prefers the environment to .env": {
    files: { "compose.yaml": tagged("${A}"), ".env": "A=1" },
    env: { A: "2" },
    tag: "2",
  },
  "reads each --env-file instead of .env": {
    files: { "compose.yaml": tagged("${A:-0}${B}${C}"), ".env": "A=1", b: "B=2\nC=2", c: "C=3" },
    flags: ["--env-file", "b", "--env-file", "c"],
    tag: "023",
  },
  "reads COMPOSE_ENV_FILES instead of .env": {
    files: { "compose.yaml": tagged("${A:-0}${B}"), ".env": "A=1", b: "B=2" },
    env: { COMPOSE_ENV_FILES: "b" },
    tag: "02",
  },
  "skips .env with COMPOSE_DISABLE_ENV_FILE": {
    files: { "compose.yaml": tagged("${A:-0}"), ".env": "A=1" },
    env: { COMPOSE_DISABLE_ENV_FILE: "1" },
    tag: "0",
  },
  "normalizes the name in the file, and offers it as a variable": {
    files: {
      "compose.yaml": "name: Shop.${A}\n" + tagged("${COMPOSE_PROJECT_NAME}"),
      ".env": "A=1",
    },
    tag: "shop1",
    name: "shop1",
  },
  "prefers COMPOSE_PROJECT_NAME to the name in the file": {
    files: { "compose.yaml": `name: a\n${tagged("a")}`, ".env": "COMPOSE_PROJECT_NAME=b" },
    tag: "a",
    name: "b",
  },
  "prefers --project-name to COMPOSE_PROJECT_NAME": {
    files: { "compose.yaml": tagged("${COMPOSE_PROJECT_NAME}") },
    env: { COMPOSE_PROJECT_NAME: "b" },
    flags: ["-p", "c"],
    tag: "c",
    name: "c",
  },
  "enables the profiles of COMPOSE_PROFILES": {
    files: { "compose.yaml": "services: {web: {image: 'web:a', profiles: [a]}}" },
    env: { COMPOSE_PROFILES: "b, a" },
    tag: "a",
  },
  "enables the empty profile if no other is given": {
    files: { "compose.yaml": "services: {web: {image: 'web:a', profiles: ['', a]}}" },
    tag: "a",
  },
  "prefers --profile to COMPOSE_PROFILES, and reads no file of a disabled service": {
    files: {
      "compose.yaml":
        "services: {web: {image: 'web:a', profiles: [a]}, b: {image: b, profiles: [b], env_file: gone}}",
    },
    env: { COMPOSE_PROFILES: "b" },
    flags: ["--profile", "a"],
    tag: "a",
  },
};

const one = (text: string, others: Sample["files"] = {}): Sample => ({
  files: { "compose.yaml": text, ...others },
});

export const SYNTAX = {
  hooks: one(
    web(
      "post_start: [{command: \"a 'b c'\", user: root, privileged: true, environment: [A=1]}], " +
        "pre_stop: [{command: [d], working_dir: /e}]",
    ),
  ),
  "days, weeks and one cache filter": one(
    web(
      "stop_grace_period: 1w2d3h, healthcheck: {interval: 1d, timeout: 0.5d}, " +
        "deploy: {restart_policy: {window: 2w}}, build: {no_cache_filter: assets}",
    ),
  ),
  "short forms": one(
    String.raw`version: "3.8"
x-log: &log {driver: json-file, options: {max-file: 3}}
services:
  web:
    build: {args: [A=1, UNSET, HOME], ssh: [default], secrets: [token], labels: [a=b], shm_size: 1m,
      additional_contexts: [a=./x, "b=docker-image://x"], extra_hosts: ["a:192.0.2.1"]}
    command: echo "a b" 'c\d' e\ f #g
    entrypoint: ""
    environment: [A=1, UNSET, HOME, "E="]
    labels: [a=b, c]
    ports: [80, "127.0.0.1:81-82:81-82/udp", "8000-8002:83", {target: 84, published: 85}, "[::1]::86", "0:87", "::1:88:88"]
    expose: [80, "90-91"]
    volumes: [./a:/a/:ro, "/b:/b:z,rw", "data:/v:nocopy", /cache, "~/x:/x:cached,rshared",
      {type: bind, source: rel, target: /r}, {type: tmpfs, target: /t, tmpfs: {size: 1m, mode: 01777}}]
    tmpfs: /run
    links: ["db:database"]
    ulimits: {nofile: 10, nproc: {soft: 1, hard: 2}}
    extra_hosts: ["b:192.0.2.1", "a=::1"]
    dns: 192.0.2.53
    devices: [/dev/fuse, "/dev/a:/dev/b:r"]
    secrets: [key, {source: key, target: a, mode: 0440}, {source: key, target: b, mode: "440"}]
    configs: [site]
    sysctls: [net.core.somaxconn=1]
    stop_grace_period: 90s
    healthcheck: {test: "a b", interval: 1.5s, retries: "3"}
    logging: *log
    restart: no
    user: ""
    mem_limit: 1g
    memswap_limit: 2g
    cpus: 0.5
    shm_size: 64m
  db:
    image: db
    gpus: all
    networks: [default, back]
    pre_start: [{command: "a b", environment: [A=1]}]
    deploy: {replicas: 2, labels: [a], resources: {limits: {cpus: "0.5", memory: 1g}}}
volumes: {data: , unused: }
networks: {back: {driver: bridge}, unused: }
secrets: {key: {file: key}, token: {environment: HOME}, unused: {file: gone}}
configs: {site: {content: "a $$b"}}
`,
    { key: "k" },
  ),
  "external and bind volumes": one(
    web(
      "volumes: [aa:/a, bb:/b, cc:/c]",
      "volumes: {aa: {external: true}, bb: {external: {name: old}}, cc: {driver: local, driver_opts: {type: none, o: bind, device: ./c}}}",
    ),
  ),
  "lone dollars and braces": one(
    web(
      'environment: {A: "a$ b $1 $(c) ^d$", B: "${U:-a$1}", C: "${U:-{a}}", D: "${HOME:-{a}b}c"}',
    ),
  ),
  "unquoted values": one(
    web(
      "environment: {A: 1.10, B: 022, C: 0x1f, D: yes, E: True, F: 1e3, G: ~, H: 9007199254740993}",
    ),
  ),
  "shell operators": one(web(`command: "a && b", entrypoint: "c\\u00A0d $$(e f) 2>&1"`)),
  "repeated items": one(
    web('volumes: ["./a:/a", "./b:/a"], ports: [80, 80], cap_add: [KILL, KILL], expose: [1, 1]'),
  ),
  "env files": one(
    web(
      "env_file: [a, {path: b}, {path: raw, format: raw}, {path: gone, required: false}], environment: [OWN=own]",
    ),
    {
      a: 'QUOTED=\'{"a": 1}\'\nexport SPACED = a b # c\nOWN=file\nBARE\nUNSET\nLINES="a\nb\\n"',
      b: "EXPANDED=${SPACED}-${OWN}-$BARE",
      raw: 'RAW="$A" # b',
      ".env": "BARE=bare",
    },
  ),
  "quotes and comments in an env file": one(web("env_file: a"), {
    a:
      String.raw`A=a#b
B="a #b"#c
C='a\'#b\'c'#d
D='a\'#b\''#c
` + "E=${HOME:-{a}}",
  }),
  "empty and default values": one(
    web(
      "volumes: [], ports: [], deploy: {restart_policy: {condition: unless-stopped}}",
      "networks: {default: {internal: false}}",
    ),
  ),
  overrides: one(
    web(
      `build: ., ports: ["80:80", "127.0.0.1:81:81"], cap_add: [KILL], dns: 192.0.2.1, command: a, user: u,
      extra_hosts: ["h:192.0.2.1"], ulimits: {nofile: {soft: 1, hard: 2}}, environment: [A=1, B=2],
      volumes: [./a:/a, ./b:/b], labels: [a=b], dns_opt: [a], logging: {driver: a, options: {a: b}},
      depends_on: {db: {condition: service_healthy, restart: true}}`,
      "  db: {image: db}",
    ),
    {
      "compose.override.yaml": web(
        `build: {target: t}, ports: ["80:80", "192.0.2.1:81:81"], cap_add: [KILL, CHOWN], dns: [192.0.2.2],
        command: null, user: null, extra_hosts: {h: 192.0.2.2}, ulimits: {nofile: 5}, environment: [A],
        volumes: [./c:/a], labels: !override [c=d], dns_opt: !reset [], logging: {driver: b}, depends_on: [db]`,
      ),
    },
  ),
  extends: one(
    `services:
  web: {extends: {file: lib/base.yaml, service: app}, ports: [81], environment: {A: web}}
  worker: {extends: web, ports: !reset [], healthcheck: {disable: true}}`,
    {
      "lib/base.yaml": `services:
  app: {extends: {file: ../root.yaml, service: root}, build: ., volumes: [./a:/a], env_file: app.env, ports: [80]}
  unused: {image: a, volumes: [undefined:/a]}`,
      "lib/app.env": "A=lib\nB=lib",
      "root.yaml": "services: {root: {volumes: [./b:/b], healthcheck: {test: a}}}",
    },
  ),
  include: one(
    `include:
  - db/compose.yaml
  - {path: [cache/a.yaml, cache/b.yaml], project_directory: cache/data, env_file: cache.env}
services:
  web: {image: web, depends_on: [db]}
  db: {user: overridden}`,
    {
      ".env": "A=parent",
      "db/.env": "A=child\nB=child",
      "db/compose.yaml": `name: other
services:
  db: {extends: {file: base.yaml, service: base}, build: {target: t}, environment: ["A=$A", B], secrets: [key]}
secrets: {key: {file: key}}`,
      "db/base.yaml":
        "services: {base: {volumes: [../seed.sql:/seed.sql:ro], env_file: ./vars/.env}}",
      "db/key": "k",
      "db/vars/.env": 'C="c"',
      "cache/a.yaml": "services: {cache: {image: a, volumes: [.:/data]}}",
      "cache/b.yaml": "services: {cache: {image: 'b:$TAG'}}",
      "cache/data/.keep": "",
      "cache.env": "TAG=1",
    },
  ),
} satisfies Readonly<Record<string, Sample>>;
