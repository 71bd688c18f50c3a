import { CADDY_IMAGES, importCaddy } from "../proxy/caddy-image.ts";
import { send } from "../proxy/client.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { type Outcome, until } from "../rig/shell.ts";
import { shareCluster } from "../skein/shared-cluster.ts";
import { importImages, tagOf } from "./debian-images.ts";
import { ProjectFolder } from "./project-folder.ts";

const rigTest = await rigTests();
const sharedCluster = shareCluster({ hosts: 1 }, { managers: 1, nodes: 1 });

const BASE = { image: IMAGE, pull_policy: "never", restart: "always", init: true };

function routed(route: string, more: object = {}): object {
  return { "x-skein": { route, route_http: "only", update_limit: "15s", ...more } };
}

function server({ status = 200, port = 80, first = "", location = "" } = {}): object {
  const script = `${first}
mkdir -p /w/cgi-bin; cd /w/cgi-bin
printf '%s\\n' '#!/bin/sh' "printf 'HTTP/1.0 ${status} Status\\r\\nLocation: ${location}\\r\\nConnection: close\\r\\n\\r\\n'" >index.cgi
chmod +x index.cgi; echo serving ${status} on ${port}; exec httpd -f -p ${port} -h /w`;
  return { ...BASE, command: ["sh", "-c", script] };
}

async function project(name: string, source?: string) {
  const daemon = (await sharedCluster()).daemon(1);
  await importCaddy([daemon.host], "current");
  await daemon.must("swarm", "update", "--label-add", `skein.proxy.image=${CADDY_IMAGES.current}`);
  const folder = await ProjectFolder.create(daemon, name, source);
  const up = async (services: object, top: object = {}): Promise<Outcome> => {
    await folder.write("compose.yaml", JSON.stringify({ services, ...top }));
    return folder.attempt("skein up --enable-proxy");
  };
  const visit = (site = name): Promise<number> =>
    send({ address: daemon.host.address, host: `${site}.internal` }).then(
      ({ status }) => status,
      () => 0,
    );
  const untilServed = (status = 200, site = name): Promise<void> =>
    until(`${site} answers ${status}`, async () => (await visit(site)) === status);
  return { host: daemon.host, folder, up, visit, untilServed };
}

rigTest("readiness: neither a bad release nor a slow start fails a request", async (t) => {
  const { up, visit, untilServed } = await project("shop");
  const route = routed("shop.internal");
  await up({ web: { ...server(), ...route } });
  await untilServed();
  const visits: Promise<number>[] = [];
  const timer = setInterval(() => visits.push(visit()), 500);
  t.teardown(() => clearInterval(timer));

  for (const [change, output] of [
    [server({ first: "echo no key; exit 3" }), /code 3[^]*no key/],
    [server({ port: 3000 }), /listen on port 80[^]*serving 200 on 3000/],
    [server({ status: 500 }), /answers 500[^]*serving 500/],
    [server({ status: 404 }), /answers 404/],
    [server({ status: 302, location: "/" }), /redirects without end/],
    [server({ status: 302, location: "/cgi-bin/absent" }), /answers 404/],
    [routed("shop.internal:81"), /listen on port 81/],
  ] as const) {
    const { code, stderr } = await up({ web: { ...server(), ...route, ...change } });
    t.is(code, 1);
    t.regex(stderr, /was rolled back/);
    t.regex(stderr, output);
  }
  const patient = routed("shop.internal", { update_limit: "10m" });
  t.is((await up({ web: { ...server({ first: "sleep 17" }), ...patient } })).code, 0);

  t.deepEqual([...new Set(await Promise.all(visits))], [200]);
});

/** Its page answers 503 until `/tmp/up` exists, which a visit to `/cgi-bin/upgrade` creates. */
function gated(first: string): object {
  const script = `mkdir -p /w/cgi-bin; cd /w/cgi-bin
printf '%s\\n' '#!/bin/sh' 'cat >/dev/null; [ -e /tmp/up ] || echo Status: 503 Starting; echo' >index.cgi
printf '%s\\n' '#!/bin/sh' 'touch /tmp/up; echo Status: 201 Upgraded; echo' >upgrade; chmod +x *
${first}
exec httpd -f -h /w`;
  return { ...BASE, command: ["sh", "-c", script], volumes: ["files:/files"] };
}

rigTest(
  "readiness: the only container's upgrade page is reachable, and other pages wait",
  async (t) => {
    const { host, up, visit, untilServed } = await project("wiki");
    const route = routed("wiki.internal", { update_limit: "10m" });
    const release = (first: string): Promise<Outcome> =>
      up({ web: { ...gated(first), ...route, ports: ["8080:80"] } }, { volumes: { files: {} } });
    await release("touch /tmp/up");
    await untilServed();

    const upgrade = release("echo new >/w/version");
    const target = { address: host.address, host: "wiki.internal" };
    const hasVersion = (port: number) => async (): Promise<boolean> =>
      (await send({ ...target, port, path: "/version" }).catch(() => undefined))?.status === 200;
    await until("the route leads to the new container", hasVersion(80));
    await until("the published port leads to it", hasVersion(8080));
    const page = visit();
    t.like(await send({ ...target, path: "/cgi-bin/upgrade" }), { status: 201 });

    t.deepEqual([await page, (await upgrade).code], [200, 0]);
  },
);

rigTest(
  "readiness: visitors wait out the warm-up after an update, a rollback and a rewind",
  async (t) => {
    const { host, folder, up, untilServed } = await project("warm");
    const route = routed("warm.internal", { update_limit: "10m" });
    const release = (first: string): Promise<Outcome> =>
      up(
        { web: { ...gated(`${first}\n(sleep 6; touch /tmp/up) &`), ...route } },
        { volumes: { files: {} }, "x-skein": { history: "1d" } },
      );
    await release("");
    await untilServed();
    const visits: Promise<number>[] = [];
    const timer = setInterval(() => {
      const form = visits.length % 2 === 1 && { body: "a=1" };
      const sent = send({
        address: host.address,
        host: "warm.internal",
        timeoutMs: 60_000,
        ...form,
      });
      visits.push(
        sent.then(
          ({ status }) => status,
          () => 0,
        ),
      );
    }, 500);
    t.teardown(() => clearInterval(timer));

    t.regex((await release("exit 3")).stderr, /was rolled back/);
    await untilServed();
    t.is((await release("true")).code, 0);
    await folder.run("skein rollback --data --yes");
    await untilServed();

    t.deepEqual([...new Set(await Promise.all(visits))], [200]);
  },
);

rigTest("readiness: a new image returns from a crash only if it wrote nothing", async (t) => {
  const { host, up, untilServed } = await project("files");
  await importImages([host], ["nginx"]);
  const release = (first: string, image: string): Promise<Outcome> =>
    up(
      {
        web: {
          ...server({ first }),
          ...routed("files.internal"),
          image,
          volumes: ["files:/files"],
        },
      },
      { volumes: { files: {} }, "x-skein": { history: "1d" } },
    );
  await release("date >>/files/starts", IMAGE);
  await untilServed();

  t.regex(
    (await release("chmod 755 /files; mkdir -p /files/19/docker; exit 3", tagOf("nginx"))).stderr,
    /was rolled back/,
  );
  await untilServed();
  const { stderr } = await release("date >>/files/starts; exit 3", tagOf("nginx"));
  t.regex(stderr, /may have changed its data. "skein rollback --data"/);
  await (await sharedCluster()).daemon(1).must("rollback", "-p", "files", "--data", "--yes");
  await untilServed();
});

rigTest("readiness: good releases of other people's servers pass", async (t) => {
  const { host, folder, up, untilServed } = await project("good", "test/fixtures/applications");
  await importImages([host], ["nginx", "wordpress", "mariadb", "django", "etcd"]);
  const servicesOf = (version: string): object => {
    const of = (image: string, route: string, more: object = {}): object => ({
      ...BASE,
      image,
      environment: { VERSION: version },
      ...routed(route, { update_limit: "2m", ...more }),
    });
    return {
      mariadb: {
        ...BASE,
        image: tagOf("mariadb"),
        environment: { MYSQL_DATABASE: "blog", MYSQL_USER: "blog", MYSQL_PASSWORD: "example" },
        volumes: ["./empty.sql:/docker-entrypoint-initdb.d/empty.sql:ro"],
      },
      wordpress: {
        ...BASE,
        image: tagOf("wordpress"),
        ports: ["9000:9000"],
        environment: { VERSION: version },
      },
      nginx: {
        ...of(tagOf("nginx"), "blog.internal"),
        volumes: ["./site.conf:/etc/nginx/conf.d/default.conf:ro"],
        depends_on: ["wordpress"],
      },
      django: of(tagOf("django"), "django.internal:8000"),
      api: { ...of(IMAGE, "api.internal"), command: "httpd -f -h /bin" },
      grpc: {
        ...of(tagOf("etcd"), "grpc.internal:2379", { route_grpc: true }),
        command:
          "etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://grpc:2379",
      },
    };
  };
  t.like(await up(servicesOf("1")), { code: 0 });
  await untilServed(302, "blog");
  await untilServed(200, "django");

  const { code, stderr } = await up(servicesOf("2"));

  t.is(code, 0, stderr);
  t.notRegex(await folder.run("skein service logs good_django"), /" 400 /);
  for (const [name, needs] of Object.entries({
    wordpress: 1,
    nginx: 3,
    django: 3,
    api: 3,
    grpc: 3,
  })) {
    const id = await folder.run(`skein service ps -q -f desired-state=running good_${name}`);
    const task = await (await sharedCluster()).daemon(1).read(`/tasks/${id.trim()}`);
    t.regex(JSON.stringify(task), new RegExp(`needs\\W+${needs}`), name);
  }
});
