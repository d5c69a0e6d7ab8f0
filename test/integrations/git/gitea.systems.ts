// Runs the contract of Git hosts against a real Gitea.
import { after } from "node:test";
import { listAt, textAt } from "../../../src/core/json/json.ts";
import { gitea } from "../../../src/integrations/gitea/index.ts";
import { encodePath } from "../../../src/integrations/system/git/calls.ts";
import { contractBranches, contractFiles, gitHostContract } from "../../contracts/git-hosts.ts";
import { openRepository } from "../../support/git-hosts.ts";
import { startRealGitea } from "../../support/real-gitea.ts";

const server = await startRealGitea({ after });
await server.createRepository("deploy", contractFiles, contractBranches);
const api: typeof server.api = (method, path, body) => server.api(method, `/repos/acme/deploy${path}`, body);
const states = { pending: "pending", passed: "success", failed: "failure" };

gitHostContract("A real Gitea", {
  open: (settings) => openRepository(gitea, server, { name: "acme/deploy", ...settings }),
  async push(branch, path, text) {
    const sha = textAt(await api("GET", `/contents/${encodePath(path)}?ref=${branch}`), "sha");
    const content = Buffer.from(text).toString("base64");
    return textAt(await api("PUT", `/contents/${encodePath(path)}`, { branch, sha, content }), "commit", "sha");
  },
  async protect(branch, { checks, needsReview, needsUpToDate = false, needsSignatures = false }) {
    const rules = {
      enable_status_check: checks !== undefined,
      status_check_contexts: checks ?? [],
      required_approvals: needsReview ? 1 : 0,
      block_on_outdated_branch: needsUpToDate,
      require_signed_commits: needsSignatures,
    };
    // Gitea itself would let the bot push.
    await api("POST", "/branch_protections", { rule_name: branch, enable_push: true, ...rules });
  },
  setCheck: async (commit, context, state) =>
    void (await api("POST", `/statuses/${commit}`, { context, state: states[state] })),
  approve: async (number) => void (await api("POST", `/pulls/${number}/reviews`, { event: "APPROVED" })),
  archive: async (archived) => void (await api("PATCH", "", { archived })),
  async modeOf(commit, path) {
    return textAt(
      listAt(await api("GET", `/git/trees/${commit}`), "tree").find((one) => textAt(one, "path") === path),
      "mode",
    );
  },
});
