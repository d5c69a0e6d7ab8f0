// A plugin with two reads and two changes, for a server that keeps feature flags. Put your own system in its place.
import { defineChange, definePlugin, defineRead, refuse } from "countersign/plugin";

interface Flag {
  readonly name: string;
  readonly enabled: boolean;
}

const flagPath = (name: string): string => `/flags/${encodeURIComponent(name)}`;

const list = defineRead({
  summary: "List the feature flags",
  examples: ["starter list"],
  async run({ http }) {
    const flags = await http.get<Flag[]>("/flags");
    if (flags === null) return refuse("The server has no list of flags.", "The bot's admin must check its URL.");
    const rows = flags.map(({ name, enabled }) => [name, enabled ? "on" : "off"]);
    return { title: "Feature flags", blocks: [{ kind: "table", columns: ["NAME", "STATE"], rows }] };
  },
});

const search = defineRead({
  summary: "Find flags by a part of their name",
  examples: ["starter search cart"],
  params: { text: { type: "string", summary: "a part of the name", positional: true, required: true } },
  async run({ http, args }) {
    // A POST that only reads. Its path must be in `readOnlyPosts`, below.
    const flags = (await http.query<Flag[]>("/search", { text: args.text })) ?? [];
    return { title: `Found: ${flags.map(({ name }) => name).join(", ") || "nothing"}` };
  },
});

const enable = defineChange({
  summary: "Turn a feature flag on",
  examples: ["starter enable new-cart"],
  intent: "apply",
  params: { flag: { type: "string", summary: "the flag's name", positional: true, required: true } },
  // What people approve. It runs again after the approvals, and must then give the same change.
  async plan({ http, args }) {
    const flag = await http.get<Flag>(flagPath(args.flag));
    if (flag === null) return refuse(`There is no flag “${args.flag}”.`, "To list them: `/ops starter list`");
    if (flag.enabled) return refuse(`${flag.name} is on already.`, "Nothing needs to be done.", "already-so");
    return {
      title: `Enable the flag ${flag.name}`,
      target: flag.name,
      before: { enabled: false },
      input: { enabled: true },
    };
  },
  // Asks the server whether the change is made: before `apply`, after it, and after a lost answer or a crash.
  async check({ http, target }) {
    const flag = await http.get<Flag>(flagPath(target));
    if (flag === null) return "conflict";
    return flag.enabled ? "done" : "pending";
  },
  // Runs at most once. Don't retry, and leave errors to the bot.
  async apply({ http, target, input }) {
    await http.put(flagPath(target), input);
  },
});

const publish = defineChange({
  summary: "Send the flags to all clients",
  examples: ["starter publish"],
  intent: "run",
  plan: () => ({ title: "Send the flags to all clients", target: "clients" }),
  // The server can't tell afterwards who started a job, so a lost answer ends as unknown.
  check: () => "pending",
  async apply({ http }) {
    const { headers } = await http.raw.post("/jobs");
    // A path such as /jobs/1. The bot stores it for `verify`.
    return { learned: { job: headers.location ?? null } };
  },
  // Asked until the job ends, also after a restart of the bot.
  async verify({ http, learned }) {
    const job = learned?.job ? await http.get<{ state: "running" | "done" | "failed" }>(learned.job) : null;
    if (job === null) return { state: "unknown", message: "The job is not known." };
    return { state: job.state, message: `The job's state is “${job.state}”.` };
  },
});

export default definePlugin({
  apiVersion: 2,
  name: "starter",
  title: "Starter",
  readOnlyPosts: ["/search"],
  health: ({ http }) => http.text("/healthz"),
  verbs: { list, enable, search, publish },
});
