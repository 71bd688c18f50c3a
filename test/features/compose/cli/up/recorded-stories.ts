import { makeLockProjectRequest } from "../../../../../src/model/generated/types.ts";
import { ProjectsService } from "../../../../../src/wire/generated/services.ts";
import { IMAGES, TERMINAL, service, type Stories } from "./recorded-scene.ts";

const ROUTE = { "x-skein": { route: "shop.test:80" } };
const JOB = { restart: "no", entrypoint: ["sleep", "100", "0"] };
const DEPLOYER = { isDeployer: true };

export const STORIES: Stories = {
  async daily(scene) {
    const write = (image: string): void =>
      scene.write({ db: service(), web: service({ image, depends_on: ["db"] }) });
    write(IMAGES.one);
    await scene.record("first plan", "up --plan");
    await scene.record("first deployment", "up");
    await scene.record("no change", "up");
    await scene.record("no change", "up --detach", TERMINAL);
    await scene.record("no change", "up --plan");
    write(IMAGES.two);
    await scene.record("changed image", "up --plan", TERMINAL);
    await scene.record("changed image", "compose --dry-run up");
    await scene.record("changed image", "up", TERMINAL);
    write(IMAGES.one);
    await scene.record("changed image", "up --no-recreate");
    await scene.record("changed image", "up --wait");
    scene.publish(IMAGES.one, "c");
    await scene.record("moved tag", "up --pull always");
  },

  async selection(scene) {
    const web = service({ depends_on: ["db"] });
    scene.write({ db: service(), web, mail: service() });
    await scene.record("without its dependency", "up --no-deps web");
    await scene.record("with its dependency", "up web");
    await scene.prepare("up");
    await scene.record("no change", "up --force-recreate web");
    await scene.record("more replicas", "up --scale web=2");
    scene.write({ db: service(), web });
    await scene.record("an orphan", "up");
    await scene.record("an orphan", "up --remove-orphans --plan");
    await scene.record("an orphan", "up --remove-orphans");
  },

  async refusals(scene) {
    scene.write({ web: service({ imag: "app" }) });
    await scene.record("an unknown key", "up");
    scene.write(
      { web: service({ networks: ["edge"] }) },
      { networks: { edge: { external: true } } },
    );
    await scene.record("a missing network", "up");
    scene.write({ web: service({ deploy: { placement: { constraints: ["what"] } } }) });
    await scene.record("an invalid constraint", "up", TERMINAL);
    scene.write({ web: service() });
    await scene.record("an unknown service", "up wep");
    const lock = { name: "shop", lockId: "other", command: "up", author: "ben@laptop" };
    await scene.volumes.do(() =>
      scene.cluster.operator.call(ProjectsService.Lock, makeLockProjectRequest(lock)),
    );
    await scene.record("a held lock", "up --wait-timeout 2");
    await scene.record("a held lock", "up --take-lock");
  },

  async proxy(scene) {
    scene.write({ web: service(ROUTE) });
    await scene.record("no proxy", "up --plan --enable-proxy");
    await scene.record("no proxy", "up");
    await scene.record("no proxy", "up --yes", TERMINAL);
    await scene.record("the offer is declined", "up", TERMINAL);
    scene.listeners.push({ protocol: "tcp", address: "0.0.0.0", port: 8080, program: "nginx" });
    scene.write({ web: service({ ...ROUTE, ports: ["8080:80"] }) });
    await scene.record("the proxy, but not the port", "up", { agrees: ["proxy"] });
    await scene.record("the proxy and the port", "up", { agrees: ["proxy", "ports"] });
  },

  async jobs(scene) {
    const write = (V: string, code = "0", entrypoint?: string[]): void => {
      const migrate = service({ ...JOB, entrypoint: ["sleep", "100", code], environment: { V } });
      const web = service({
        entrypoint,
        deploy: { update_config: { failure_action: "rollback" } },
        environment: { V },
        depends_on: { migrate: { condition: "service_completed_successfully" } },
        pre_start: [{ entrypoint: JOB.entrypoint }],
      });
      scene.write({ migrate, web });
    };
    write("1");
    await scene.record("a job and a step", "up");
    write("2", "3");
    await scene.record("the job fails", "up");
    write("3", "0", ["unstartable"]);
    await scene.record("the service fails, and rolls back", "up");
  },

  async schedule(scene) {
    scene.write({ purge: service({ ...JOB, "x-skein": { schedule: "0 3 * * *" } }) });
    await scene.record("a scheduled job", "up");
    scene.write({ purge: service({ ...JOB, deploy: { mode: "replicated-job" } }) });
    await scene.record("its schedule is gone", "up");
    await scene.record("its schedule is gone", "up", TERMINAL);
    await scene.record("its schedule is gone", "up --yes");
  },

  async "missing-input"(scene) {
    const web = service({ secrets: ["pw"], environment: { KEY: "${KEY}" } });
    scene.write({ web }, { secrets: { pw: { environment: "PW" } } });
    await scene.record("all values", "up", { env: { PW: "real", KEY: "real" } });
    await scene.record("a failed store", "up", { env: { PW: "" } });
    await scene.record("a failed store", "up", { ...TERMINAL, env: { PW: "" } });
  },

  async run(scene) {
    const task = service({ ...JOB, depends_on: ["db"], volumes: ["data:/data"] });
    scene.write({ db: service(), task }, { volumes: { data: {} } });
    await scene.record("a new project", "compose run --detach task");
    await scene.record("a running dependency", "compose run --detach task", TERMINAL);
  },

  async login(scene) {
    const image = "private.invalid/app:1";
    const env = { DOCKER_AUTH_CONFIG: '{"auths":{"private.invalid":{"auth":"YTpi"}}}' };
    scene.publish(image, "d", true);
    scene.listeners.push({ protocol: "tcp", address: "0.0.0.0", port: 8080, program: "nginx" });
    scene.write({ web: service({ image, ports: ["8080:80"] }) });
    await scene.record("the login, but not the port", "up", { env, agrees: ["login"] });
    await scene.record("the login and the port", "up", { env, agrees: ["login", "ports"] });
    scene.write({ web: service({ image: "private.invalid/other:1" }) });
    await scene.record("no login", "up", { env, agrees: [] });
  },

  async deployer(scene) {
    const write = (more: object = {}): void =>
      scene.write(
        { web: service({ volumes: ["data:/data"], ...more }) },
        { volumes: { data: {} } },
      );
    write();
    await scene.record("a deployer", "up", DEPLOYER);
    await scene.record("a deployer", "up --enable-proxy", DEPLOYER);
    write({ cap_add: ["SYS_ADMIN"] });
    await scene.record("a deployer adds a capability", "up", DEPLOYER);
    scene.publish(IMAGES.one, "c");
    await scene.record("an admin adds it, and the tag has moved", "up");
    await scene.record("an admin adds it, and the tag has moved", "up", TERMINAL);
    await scene.record("an admin adds it, and the tag has moved", "up", { agrees: ["Continue"] });
  },
};
