import type { ImageName } from "../projects/debian-images.ts";
import { condaProgram } from "../rig/conda.ts";
import { until } from "../rig/shell.ts";
import { PATIENCE } from "../standby/scene.ts";
import type { Site } from "./site.ts";

/** Reports whether the application still has a write. Throws if the application does not work. */
export type IsKept = () => Promise<boolean>;

/** Its Compose file is in `test/fixtures/apps`, with the overrides `good.yaml` and `bad.yaml`. */
export interface Application {
  /** The good upgrade goes from the first to the second. */
  readonly images: readonly [old: ImageName, upgraded: ImageName, ...others: ImageName[]];
  /** Status of the healthy front page. Default: 200. */
  readonly status?: string;
  /** The bad release runs a new image on data, so it stays until `rollback --data`, with this status. */
  readonly pausedStatus?: string;
  /** The good upgrade may fail no request. */
  readonly isSeamless?: boolean;
  /** Stores something under `key`, which has only small letters. */
  readonly write: (site: Site, key: string) => Promise<IsKept>;
}

const FORM = { "content-type": "application/x-www-form-urlencoded" };

async function pushBranch(site: Site, key: string): Promise<IsKept> {
  const remote = `https://anna:example-password@${site.name}/anna/notes.git`;
  await site.sh(`git init -q ${key}; cd ${key}; echo ${key} > note; git add note
    git -c user.name=Anna -c user.email=anna@${site.name} commit -qm ${key}
    git push -q ${remote} HEAD:refs/heads/${key}`);
  const fetch = `rm -rf clone; git clone -q --bare ${remote} clone; git -C clone log --all --format=%s`;
  return async () => (await site.sh(fetch)).split("\n").includes(key);
}

async function uploadObject(site: Site, key: string): Promise<IsKept> {
  const rclone = `${await condaProgram("rclone")} -q --retries 1 --low-level-retries 1`;
  const variables = {
    RCLONE_S3_PROVIDER: "Minio",
    RCLONE_S3_ENDPOINT: `https://${site.name}`,
    RCLONE_S3_ACCESS_KEY_ID: "anna",
    RCLONE_S3_SECRET_ACCESS_KEY: "example-password",
  };
  await site.sh(`echo ${key} > ${key}; ${rclone} copy ${key} :s3:notes`, variables);
  return async () =>
    (await site.sh(`${rclone} cat :s3:notes`, variables)).split("\n").includes(key);
}

/** Prometheus scrapes itself, so the write is its next sample. */
async function awaitSample(site: Site): Promise<IsKept> {
  const sampleAt = async (seconds: number): Promise<number> => {
    const body = `query=max(timestamp(up))&time=${seconds}`;
    const text = await site.text({ path: "/api/v1/query", headers: FORM, body });
    const { data } = JSON.parse(text) as { data: { result: { value: [number, string] }[] } };
    return Number(data.result[0]?.value[1] ?? 0);
  };
  const start = Date.now() / 1000;
  let sample = 0;
  const isScraped = async (): Promise<boolean> =>
    (sample = await sampleAt(Date.now() / 1000)) > start;
  await until("Prometheus has a new sample", isScraped, PATIENCE);
  return async () => (await sampleAt(sample + 0.01)) === sample;
}

async function deployFlow(site: Site, key: string): Promise<IsKept> {
  const nodes = [
    { id: `${key}-in`, type: "http in", method: "get", url: `/${key}`, wires: [[`${key}-out`]] },
    { id: `${key}-out`, type: "http response", wires: [] },
  ];
  const headers = { "content-type": "application/json" };
  await site.text({ path: "/flow", headers, body: JSON.stringify({ label: key, nodes }) });
  const runs = async (): Promise<boolean> => (await site.send({ path: `/${key}` })).status === 200;
  // Node-RED listens before it has loaded its flows, and its API answers before they run.
  const isLoaded = async (): Promise<boolean> => (await site.text({ path: "/flows" })) !== "[]";
  return async () => {
    await until("Node-RED has flows", isLoaded);
    if (!(await site.text({ path: "/flows" })).includes(`"${key}-in"`)) return false;
    await until(`the flow ${key} runs`, runs);
    return true;
  };
}

async function editPage(site: Site, key: string): Promise<IsKept> {
  // Anonymous users all have this token.
  const edit = { action: "edit", format: "json", title: key, text: `Note ${key}`, token: "+\\" };
  const body = new URLSearchParams(edit).toString();
  const answer = await site.text({ path: "/api.php", headers: FORM, body });
  if (!answer.includes('"Success"')) throw new Error(`The edit failed: ${answer}`);
  const path = `/api.php?action=query&format=json&prop=revisions&rvprop=content&rvslots=main&titles=${key}`;
  return async () => (await site.text({ path })).includes(edit.text);
}

async function postNote(site: Site, key: string): Promise<IsKept> {
  await site.text({ path: "/", body: key });
  return async () => (await site.text({ path: "/" })).split("\n").includes(key);
}

export const APPLICATIONS: Readonly<Record<string, Application>> = {
  mediawiki: {
    images: ["mediawiki-old", "mediawiki-new", "mariadb"],
    pausedStatus: "500",
    write: editPage,
  },
  gitea: { images: ["gitea-old", "gitea-new"], write: pushBranch },
  gunicorn: {
    images: ["gunicorn-old", "gunicorn-new", "nginx", "redis"],
    isSeamless: true,
    write: postNote,
  },
  "node-red": { images: ["node-red-old", "node-red-new"], write: deployFlow },
  minio: { images: ["minio-old", "minio-new"], status: "403", write: uploadObject },
  prometheus: { images: ["prometheus-old", "prometheus-new"], write: awaitSample },
};
