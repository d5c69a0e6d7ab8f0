// Fetches conda-forge's build of OpenSearch, once for a machine.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { installOnce } from "../../support/java.ts";

const run = promisify(execFile);
const build = "opensearch-3.5.0-hd8ed1ab_0";
const sha256 = "e53a821b1dde61e93effdc9db32baa3e9d567d8523c31ef9ec74740aef85f740";
/** The others are not needed. Some of them can call other hosts, and each makes the start slower. */
const modules = ["transport-netty4", "mapper-extras"];

/** The folder with OpenSearch's `lib`, `agent`, `modules` and `config`. */
export const installOpenSearch = (): Promise<string> =>
  installOnce(`opensearch/${build}`, async (scratch) => {
    const home = await unpack(scratch);
    for (const name of readdirSync(join(home, "modules")).filter((one) => !modules.includes(one)))
      rmSync(join(home, "modules", name), { recursive: true });
    return home;
  });

async function unpack(cwd: string): Promise<string> {
  const step = (program: string, ...args: readonly string[]) =>
    run(program, args, { cwd }).catch((cause: unknown) => {
      const remedy = "On Debian: apt-get install -y --no-install-recommends curl unzip zstd.";
      throw new Error(`${build} can't be fetched from conda-forge: ${program} failed. ${remedy}`, { cause });
    });
  const file = `${build}.conda`;
  await step("curl", "-fsSL", "--retry", "2", "-o", file, `https://conda.anaconda.org/conda-forge/noarch/${file}`);
  const found = createHash("sha256")
    .update(readFileSync(join(cwd, file)))
    .digest("hex");
  if (found !== sha256) throw new Error(`${file} has the SHA-256 ${found}, not ${sha256}.`);
  await step("unzip", "-q", file);
  await step("tar", "--zstd", "-xf", `pkg-${build}.tar.zst`);
  return join(cwd, "libexec", "opensearch");
}
