// Downloads Debian packages, and reads their sample configuration files.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { gunzipSync } from "node:zlib";

const sample = /^etc\/|\/examples\/|\.(?:conf|cfg|ini|sample|example|dist)(?:\.gz)?$|\/etc\/|\/config\.inc\.php$/;
const startScript = /^etc\/(?:init|cron|logrotate|pam|apparmor)/;

/** `packages` are `NAME=VERSION`. Returns the lines of each text file by its path. */
export function downloadSamples(packages: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const cwd = mkdtempSync(join(tmpdir(), "samples-"));
  const root = join(cwd, "root");
  try {
    execFileSync("apt-get", ["download", "-qq", ...packages], { cwd, stdio: "pipe" });
    for (const archive of readdirSync(cwd)) execFileSync("dpkg-deb", ["-x", archive, root], { cwd });
    const paths = readdirSync(root, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => relative(root, join(entry.parentPath, entry.name)))
      .filter((path) => sample.test(path) && !startScript.test(path));
    return new Map(
      paths.sort().flatMap((path) => {
        const bytes = readFileSync(join(root, path));
        const text = (path.endsWith(".gz") ? gunzipSync(bytes) : bytes).toString();
        return text.includes("\0") ? [] : [[path, text.split("\n")] as const];
      }),
    );
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
