import assert from "node:assert/strict";
import { appendFile, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ImageName } from "../projects/debian-images.ts";
import { ProjectFolder } from "../projects/project-folder.ts";
import { until, type Outcome } from "../rig/shell.ts";
import type { TaskJson } from "../skein/cluster.ts";
import type { Daemon } from "../skein/daemon.ts";
import { PATIENCE, type StandbyScene } from "../standby/scene.ts";
import type { Status } from "../year/evidence.ts";
import type { Application, IsKept } from "./applications.ts";
import { Site } from "./site.ts";

export const TRANSCRIPTS = "build/apps";

type Task = TaskJson & { readonly Spec: { readonly ContainerSpec: { readonly Image: string } } };

/** An application's project, and the steps of its life. Each step throws at its first fault. */
export class Deployment {
  readonly name: string;
  /** Lines in which `up` called the healthy site broken. They do not prevent the later steps. */
  readonly falseAlarms: string[] = [];
  readonly #application: Application;
  readonly #scene: StandbyScene;
  readonly #folder: ProjectFolder;
  readonly #site: Site;
  /** The writes that must survive. */
  readonly #writes = new Map<string, IsKept>();

  private constructor(
    name: string,
    application: Application,
    scene: StandbyScene,
    folder: ProjectFolder,
    site: Site,
  ) {
    this.name = name;
    this.#application = application;
    this.#scene = scene;
    this.#folder = folder;
    this.#site = site;
  }

  /** The operator and the visitors use the host of `entry`. */
  static async create(
    name: string,
    application: Application,
    scene: StandbyScene,
    entry: Daemon,
  ): Promise<Deployment> {
    const folder = await ProjectFolder.create(entry, name, join("test/fixtures/apps", name));
    const home = `${folder.path}.client`;
    for (const path of [home, TRANSCRIPTS]) await mkdir(path, { recursive: true });
    await writeFile(join(TRANSCRIPTS, `${name}.log`), "");
    const ca = await entry.must("proxy", "cert", "root");
    const site = new Site(`${name}.internal`, entry.host.address, ca, home);
    return new Deployment(name, application, scene, folder, site);
  }

  async firstUp(): Promise<void> {
    const output = await this.#skein("up", 0);
    this.falseAlarms.push(
      ...output.split("\n").filter((line) => /failing|does not work/.test(line)),
    );
    await this.#isServing(this.#application.images[0]);
    await this.write("first");
  }

  async badRelease(): Promise<void> {
    const { images, pausedStatus } = this.#application;
    await this.#skein("up -f compose.yaml -f bad.yaml", 1);
    if (pausedStatus !== undefined) {
      assert.equal(await this.#site.visit(), pausedStatus, "the only container is hidden");
      assert.notEqual(await this.#verdict(), "working", "status calls the broken site working");
      await this.#skein("rollback --data --yes", 0);
    }
    await this.untilServing(images[0]);
    await this.write("second");
  }

  async goodUpgrade(): Promise<void> {
    const { images, isSeamless } = this.#application;
    const failed = await this.#failedVisits(async () => {
      await this.#skein("up --wait -f compose.yaml -f good.yaml", 0);
      await this.#isServing(images[1]);
    });
    if (isSeamless) assert.deepEqual(failed, [], `${failed.length} requests failed`);
  }

  async rollbackData(): Promise<void> {
    const { images, write } = this.#application;
    const isKept = await write(this.#site, "undone");
    assert(await isKept(), "the upgraded application lacks its write");
    await this.#failedVisits(() => this.#skein("rollback --data --yes", 0));
    await this.#isServing(images[0]);
    assert(!(await isKept()), "a write from after the upgrade is still there");
  }

  async write(key: string): Promise<void> {
    this.#writes.set(key, await this.#application.write(this.#site, key));
  }

  /** For a return that no command waits for. */
  async untilServing(image = this.#application.images[0]): Promise<void> {
    const answers = async (): Promise<boolean> => (await this.#site.visit()) === this.#status;
    await until(`${this.#site.name} answers ${this.#status}`, answers, PATIENCE);
    await this.#isServing(image);
  }

  /** Adds the project's state to its transcript. */
  async explain(): Promise<void> {
    for (const line of ["status", "compose ps --all", "compose logs --tail 25"])
      await this.#attempt(line);
  }

  get #status(): string {
    return this.#application.status ?? "200";
  }

  /** A visit may wait, but is not repeated. */
  async #isServing(image: ImageName): Promise<void> {
    const answer = await this.#site.visit();
    assert.equal(answer, this.#status, `the front page answers ${answer}`);
    for (const [key, isKept] of this.#writes) assert(await isKept(), `the write "${key}" is lost`);
    const versions = this.#application.images.slice(0, 2);
    const running = (await this.#scene.manager.read<readonly Task[]>("/tasks"))
      .filter((task) => task.DesiredState === "running" && task.Status.State === "running")
      .flatMap((task) =>
        versions.filter((name) => task.Spec.ContainerSpec.Image.includes(`/${name}:`)),
      );
    assert.deepEqual(running, [image], `the running images are ${running.join(", ")}`);
    const isWorking = async (): Promise<boolean> => (await this.#verdict()) === "working";
    await until("status calls the site working", isWorking, { everyMs: 2000 });
  }

  async #verdict(): Promise<string> {
    const { stdout } = await this.#folder.attempt("skein status --format json");
    const site = (JSON.parse(stdout) as Status).sites.find(({ name }) => name === this.#site.name);
    assert(site, "status omits the site");
    return site.state;
  }

  async #failedVisits(work: () => Promise<unknown>): Promise<readonly string[]> {
    const visits = await this.#site.visitDuring(work, this.#application.isSeamless ? 100 : 2000);
    const failed = visits.filter((answer) => answer !== this.#status);
    await this.#note(`${failed.length} of ${visits.length} visits failed ${failed.join(" ")}`);
    return failed;
  }

  async #skein(line: string, expected: number): Promise<string> {
    const { code, stdout, stderr } = await this.#attempt(line);
    assert.equal(code, expected, `skein ${line} exits with ${code}:\n${stdout}${stderr}`);
    return stdout + stderr;
  }

  async #attempt(line: string): Promise<Outcome> {
    await this.#note(`$ skein ${line}`);
    const outcome = await this.#folder.attempt(`skein ${line}`);
    await this.#note(`exit ${outcome.code}\n${outcome.stdout}${outcome.stderr}`);
    return outcome;
  }

  #note(text: string): Promise<void> {
    const time = new Date().toISOString().slice(11, 19);
    return appendFile(join(TRANSCRIPTS, `${this.name}.log`), `${time} ${text}\n`);
  }
}
