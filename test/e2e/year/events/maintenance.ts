// A second site with a fixed address goes into maintenance and back. The shop's visitors must not notice.

import type { Step, YearEvent } from "../step.ts";

const FOLDER = "/srv/board";
const SITE = "board.internal";
const ADDRESS = "172.30.7.2";
const PAGE = "<p>Back at noon";

export const MAINTENANCE_EVENTS: Readonly<Record<string, YearEvent>> = {
  maintenance: { allowance: {}, run: stopAndStart },
};

async function stopAndStart(step: Step): Promise<void> {
  const { system, name, address } = step.roles.third;
  const sh = async (script: string): Promise<string> => {
    step.laptop.note(`${name}$ ${script}`);
    const output = await system.sh(`cd ${FOLDER}; exec 2>&1; ${script}`);
    step.laptop.note(output);
    return output;
  };
  const see = async (text: string): Promise<void> => {
    const visit = `curl -sk -w ' %{http_code}' --resolve ${SITE}:443:${address} https://${SITE}/ || true`;
    if (!(await step.within(60, async () => (await sh(visit)).includes(text), 1)))
      throw new Error(`${SITE} did not answer "${text}"`);
  };
  await system.write(`${FOLDER}/compose.yaml`, JSON.stringify(fileOf(step.shop.baseImage)));
  try {
    await sh("skein up; skein stop");
    await see(`${PAGE} 503`);
    await sh("skein start");
    await see(" 200");
    const request = `import urllib.request as r; r.urlopen("http://${ADDRESS}", timeout=20)`;
    await sh(`skein compose exec -T web python3 -c '${request}'`);
  } finally {
    await sh("skein down -v --yes");
  }
}

function fileOf(image: string): object {
  const web = {
    image,
    command: ["python3", "-m", "http.server", "80"],
    init: true,
    configs: ["down"],
    networks: { default: { ipv4_address: ADDRESS } },
    "x-skein": { route: `${SITE}:80`, route_page: "down" },
  };
  return {
    services: { web },
    configs: { down: { content: PAGE } },
    networks: { default: { ipam: { config: [{ subnet: "172.30.7.0/24" }] } } },
  };
}
