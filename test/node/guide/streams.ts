// Plays a row that needs a grant: the offer, the approvals, the line in a shell, its audit record, and the grant's end.
import assert from "node:assert/strict";
import { until } from "../../cluster/until.ts";

/** `script` gives kubectl a terminal, and would pass the end of its input on at once. */
export const inTerminal = (line: string): string =>
  `(echo 'echo $(cat /www/index.html) on $(tty); exit'; sleep 5) | timeout 60 script -qec '${line}' /dev/null`;

export const throughPort = (line: string): string => `${line} > forward.log &
trap "kill $!" EXIT
until grep -q Forwarding forward.log; do kill -0 $!; sleep 0.2; done
node -e 'fetch("http://127.0.0.1:8080").then((answer) => answer.text()).then(console.log)'`;

export const opensStream =
  (subresource: string, use: (line: string) => string, expected: RegExp) =>
  async ({ say, waitFor, approve, run }, command: string) => {
    await say(`ana: ${command}`);
    const [button] = /Request shell[^\]]*/.exec(await waitFor(/\[Request shell/, 10_000));
    await approve(`ana: press ${button}`);
    const handedLine = /Run this.*\n\s*(kubectl .*)/;
    const answer = await waitFor(handedLine, 30_000);
    const [, line] = handedLine.exec(answer);
    const [id] = /(?<=Approve )r-\w{7}/.exec(answer);
    try {
      assert.match(answer, /neither recorded nor cut/);
      assert.match(await run(use(line)), expected);
      await say(`ana: audit ${id}`);
      await waitFor(new RegExp(`got a report of ${subresource} in pod shop/`), 10_000);
    } finally {
      await say(`ana: revoke ${id}`);
    }
    await until({ what: "the grant's end", withinMs: 30_000, everyMs: 1_000 }, () =>
      run("! kubectl -n shop exec ledger-0 -- true"),
    );
  };
