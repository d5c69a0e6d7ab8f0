// Tests that the sample cluster only plays commands.
import assert from "node:assert/strict";
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { playCommand } from "../../demo/cluster/pods/commands.ts";

test("the sample cluster has no way to start a process, and a command writes no file here", (t) => {
  const root = join(import.meta.dirname, "../../demo/cluster");
  const files = globSync("**/*.ts", { cwd: root });
  assert.ok(files.includes(join("endpoints", "exec.ts")));
  const runsCode = /child_process|node:vm|worker_threads|\beval\(|new Function\(/;
  assert.deepEqual(
    files.filter((file) => runsCode.test(readFileSync(join(root, file), "utf8"))),
    [],
  );
  const directory = mkdtempSync(join(tmpdir(), "countersign-played-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "written");
  for (const command of [["touch", file], ["sh", "-c", `echo a > ${file}`], ["sh"]])
    playCommand({ namespace: "shop", pod: "cart-0", container: {}, command, stdin: `touch ${file}` });
  assert.equal(existsSync(file), false);
});

test("what the sample cluster can't play gets no invented result", () => {
  const hasService = (namespace: string, name: string) => `${name}.${namespace}` === "cart.shop";
  const play = (...command: string[]) =>
    playCommand({ namespace: "shop", pod: "cart-0", container: {}, command, stdin: undefined, hasService });
  assert.match(`${play("nslookup", "cart").stdout}`, /cart.shop.svc/);
  for (const played of [play("nslookup", "db"), play("ls", "/srv"), play("sh", "-c", "ls /tmp | wc -l")])
    assert.deepEqual([played.stdout, /only plays/.test(`${played.stderr}`), played.end], [undefined, true, 2]);
});
