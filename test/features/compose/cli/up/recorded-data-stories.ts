import { mounting } from "../../../../support/volumes.ts";
import { NodeSpec_Availability } from "../../../../../src/model/generated/types.ts";
import { IMAGES, TERMINAL, service, type RecordedScene, type Stories } from "./recorded-scene.ts";
import { ControlService } from "../../../../../src/wire/generated/services.ts";

const VOLUMES = { volumes: { db: {} } };
const START_FIRST = { deploy: { update_config: { order: "start-first" } } };
const UPLOADS = "shop_uploads-0ba0364a";
const EMPTY_ARCHIVE = "\0".repeat(1024);

function database(more: object = {}): object {
  return service({ volumes: ["db:/data"], ...more });
}

function standby(mode = "manual"): object {
  return { "x-skein": { standby: mode } };
}

function writeData({ volumes }: RecordedScene, name: string, serviceName = "shop_db"): void {
  volumes.volumesOn(volumes.hostOf(serviceName)).write(name, "rows");
}

/** Gives the engine of m1 a container of `docker compose`. */
function addComposeContainer({ engine }: RecordedScene, isRunning: boolean): void {
  const Labels = { "com.docker.compose.project": "shop", "com.docker.compose.service": "db" };
  const Mounts = [{ Type: "volume", Name: "shop_db", Destination: "/data", RW: true }];
  const image = `sha256:${"e".repeat(64)}`;
  const container = { Id: "c1", Name: "/shop-db-1", Image: image, Labels, Mounts };
  engine["GET /containers/json"] = { json: [container] };
  engine["GET /containers/c1/json"] = {
    json: {
      ...container,
      State: { Running: isRunning },
      Config: { Image: IMAGES.one, Labels },
      HostConfig: { RestartPolicy: { Name: "always" } },
      NetworkSettings: { Networks: {} },
    },
  };
  const RepoDigests = [`app.invalid/app@sha256:${"a".repeat(64)}`];
  engine[`GET /images/${image}/json`] = { json: { Id: image, RepoDigests } };
  engine["POST /containers/c1/update"] = { json: {} };
  engine["DELETE /containers/c1"] = { json: {} };
}

export const DATA_STORIES: Stories = {
  async standby(scene) {
    const write = (image: string, db = database(standby("auto"))): void =>
      scene.write({ db, web: service({ image, depends_on: ["db"] }) }, VOLUMES);
    write(IMAGES.one);
    await scene.record("first deployment", "up");
    write(IMAGES.two);
    await scene.record("changed image", "up");
    write(IMAGES.one);
    await scene.record("changed image", "up --no-point");
    write(IMAGES.one, database());
    await scene.record("the standby is gone", "up --plan");
    await scene.record("the standby is gone", "up", TERMINAL);
    await scene.record("the standby is gone", "up");
  },

  async "carry-over"(scene) {
    const write = (name: string, more: object = {}): void =>
      scene.write(
        { db: service({ volumes: [`${name}:/data`], ...more }) },
        { volumes: { [name]: {} } },
      );
    write("aa");
    await scene.prepare("up");
    writeData(scene, "shop_aa");
    write("bb");
    await scene.record("a renamed volume", "up --plan");
    await scene.record("a renamed volume", "up", TERMINAL);
    write("bb", { ...START_FIRST, "x-skein": { route: "shop.test:80" } });
    await scene.record("all but two writers", "up", { agrees: ["proxy", "Copy"] });
    await scene.record("a copy and two writers", "up", { agrees: ["Copy", "two writers"] });
    write("cc");
    await scene.record("a renamed volume", "up --copy-data");
    write("dd");
    await scene.record("an empty start", "up", { agrees: ["without that data"] });
    write("ee");
    await scene.record("an empty start", "up");
  },

  async "data-from"(scene) {
    const line = "up -p staging --data-from shop";
    scene.write({ db: database(standby()) }, VOLUMES);
    await scene.prepare("up");
    writeData(scene, "shop_db");
    await scene.cluster.sim.advance(80_000);
    await scene.record("a project copy", `${line} --plan`);
    await scene.record("a project copy", line);
    await scene.record("a refresh", line);
    await scene.record("a refresh", line, TERMINAL);
    await scene.record("a refresh", line, { agrees: ["Delete"] });
  },

  async paths(scene) {
    await scene.volumes.setAvailability("m1", NodeSpec_Availability.ACTIVE);
    scene.writeFile("shop/app.conf", "one");
    scene.writeFile("shop/site/index.html", "one");
    scene.writeFile("shop/uploads/logo.png", "one");
    const volumes = ["./app.conf:/app.conf:ro", "./site:/site:ro", "./data:/data"];
    scene.write({ web: service({ volumes }) });
    await scene.record("files and a new directory", "up --plan");
    await scene.record("files and a new directory", "up", TERMINAL);
    await scene.record("files and a new directory", "up");
    scene.writeFile("shop/app.conf", "two");
    await scene.record("a changed file", "up");
    scene.write({ web: service({ volumes: [...volumes, "./uploads:/uploads"] }) });
    await scene.record("a directory with files", "up");
    scene.volumes.volumesOn("m1").write(UPLOADS, EMPTY_ARCHIVE);
    scene.writeFile("shop/uploads/logo.png", "two");
    await scene.record("changes on both sides", "up");
    await scene.record("changes on both sides", "up", TERMINAL);
    await scene.record("changes on both sides", "up", { agrees: ["these changes"] });
  },

  async directory(scene) {
    await scene.volumes.setAvailability("m1", NodeSpec_Availability.ACTIVE);
    scene.volumes.volumesOn("m1").setPath("/srv/data", "rows");
    const db = service({ volumes: ["/srv/data:/data"] });
    scene.write({ db });
    await scene.record("a directory of the host", "up");
    scene.write({ db }, standby());
    await scene.record("it gets a standby", "up");
    await scene.record("it gets a standby", "up", TERMINAL);
    await scene.record("it gets a standby", "up", { agrees: ["Move"] });
    scene.write({ db }, { "x-skein": { history: "off" } });
    await scene.record("it returns", "up", TERMINAL);
    await scene.record("it returns", "up --yes");
    scene.writeFile("blog/posts/first", "one");
    scene.write({ web: service({ volumes: ["./posts:/posts:rw"] }) }, {}, "blog");
    await scene.record("a folder on the manager", "up", { isOnNode: true, project: "blog" });
  },

  async "other-project"(scene) {
    const volumes = { volumes: { db: { name: "rows" } } };
    scene.write({ db: database() }, volumes);
    await scene.prepare("up");
    await scene.record("its volume is in use", "up -p store", TERMINAL);
    await scene.prepare("down");
    await scene.record("its project is down", "up -p store");
    await scene.record("its project is down", "up -p store", TERMINAL);
    await scene.record("its project is down", "up -p store", { agrees: ["write the data"] });
  },

  async "while-a-question-waits"(scene) {
    const route = { "x-skein": { route: "shop.test:80" } };
    const volumes = { volumes: { db: { name: "rows" } } };
    scene.write({ db: database(route) }, volumes);
    await scene.record("Compose starts", "up", {
      ...TERMINAL,
      meanwhile: async () => addComposeContainer(scene, true),
    });
    scene.engine["GET /containers/json"] = { json: [] };
    const labels = { "com.docker.stack.namespace": "other", "app.skein-compose.service": "db" };
    const other = mounting("other_db", ["rows"], { labels });
    const container = { ...other.task.container!, image: IMAGES.one };
    const spec = { ...other, task: { ...other.task, container } };
    const { operator, sim } = scene.cluster;
    await scene.record("another project takes the volume", "up", {
      ...TERMINAL,
      meanwhile: () => sim.finish(operator.call(ControlService.CreateService, { spec })),
    });
  },

  async "secret-without-digest"(scene) {
    scene.writeFile("shop/pw", "one");
    scene.write({ web: service({ secrets: ["pw"] }) }, { secrets: { pw: { file: "./pw" } } });
    await scene.prepare("secret create --label com.docker.stack.namespace=shop shop_pw pw");
    await scene.record("the same data", "up");
    await scene.prepare("down");
    await scene.prepare("secret create --label com.docker.stack.namespace=shop shop_pw pw");
    scene.writeFile("shop/pw", "two");
    await scene.record("other data", "up");
  },

  async "unnamed-volume"(scene) {
    await scene.volumes.setAvailability("m1", NodeSpec_Availability.ACTIVE);
    const deploy = { placement: { constraints: ["node.hostname==m1"] } };
    scene.write({ db: service({ deploy }) });
    await scene.prepare("up");
    const { containerId } = scene.cluster.view((tx) => tx.tasks.all()[0]!.status.container!);
    const Mounts = [{ Name: "f".repeat(64), Destination: "/data" }];
    scene.engine[`GET /containers/${containerId}/json`] = { json: { Id: containerId, Mounts } };
    scene.write({ db: database({ deploy }) }, VOLUMES);
    await scene.record("a mount hides it", "up");
    await scene.record("a mount hides it", "up", TERMINAL);
    scene.write({ db: database({ deploy, volumes: ["/data"] }) });
    await scene.prepare("up --yes");
    await scene.record("an anonymous volume", "up --renew-anon-volumes");
  },

  async survivor(scene) {
    const { volumes, cluster } = scene;
    scene.write({ db: database(standby()) }, VOLUMES);
    await scene.prepare("up");
    const host = (await volumes.volume("shop_db"))!.standby!.hostname;
    const id = volumes.idOf(host);
    await volumes.do(() => cluster.leave(cluster.machine(host)));
    await cluster.sim.advance(30_000);
    await volumes.do(() => cluster.operator.removeNode(id));
    await scene.prepare("down --volumes --yes");
    await volumes.do(async () =>
      cluster.join(cluster.machine(host), "worker", cluster.sim.fork("again")),
    );
    await scene.record("a surviving copy", "up");
    await scene.record("a surviving copy", "up", TERMINAL);
    scene.write({ db: database({ ...standby(), ...START_FIRST }) }, VOLUMES);
    await scene.record("the copy, but not two writers", "up", { agrees: ["Use it"] });
    scene.write({ db: database(standby()) }, VOLUMES);
    await scene.record("the next attempt", "up", { agrees: ["Use it"] });
  },

  async adoption(scene) {
    await scene.volumes.setAvailability("m1", NodeSpec_Availability.ACTIVE);
    await scene.volumes.addCopy("shop_db", "m1");
    addComposeContainer(scene, true);
    scene.write({ db: database({ "x-skein": { route: "shop.test:80" } }) }, VOLUMES);
    await scene.record("Compose runs it", "up");
    await scene.record("Compose runs it", "up --plan");
    await scene.record("the proxy, but not the adoption", "up", { agrees: ["proxy"] });
    scene.write({ db: database({ entrypoint: ["unstartable"] }) }, VOLUMES);
    await scene.record("the adoption fails", "up --adopt");
    scene.write({ db: database(standby()) }, VOLUMES);
    await scene.record("the adoption succeeds", "up", { agrees: ["Adopt"] });
    addComposeContainer(scene, false);
    await scene.record("a stopped container", "up");
    await scene.record("a stopped container", "up", { agrees: ["Continue"] });
  },
};
