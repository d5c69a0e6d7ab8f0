// Plays the commands that people try in a pod. It only computes their output: no process is ever started.
import { asObjects, asString, type JsonObject } from "../json.ts";

export interface PodRun {
  readonly namespace: string;
  readonly pod: string;
  readonly container: JsonObject;
  readonly command: readonly string[];
  /** Undefined for a command without standard input. */
  readonly stdin: string | undefined;
  /** Set for `kubectl exec -it`. */
  readonly hasTerminal?: boolean;
  readonly hasService?: (namespace: string, name: string) => boolean;
}

export interface Played {
  readonly stdout?: string | Uint8Array;
  readonly stderr?: string | Uint8Array;
  /** An exit code, 0 when left out; the message of a failure without one; or a stream that breaks without a status. */
  readonly end?: number | { readonly failure: string } | "cut";
  /** The end comes only after this, and the output before it. */
  readonly until?: Promise<unknown>;
  /** What a real pod might have run. It is set where the command fails only because it is played. */
  readonly unplayed?: string;
}

/** Returns undefined to leave the command to the table. */
export type PlayCommand = (run: PodRun) => Played | undefined;

type Program = (args: readonly string[], run: PodRun) => Played;

const files = ({ pod, namespace }: PodRun): Readonly<Record<string, string>> => ({
  "/etc/hostname": `${pod}\n`,
  "/etc/resolv.conf": `search ${namespace}.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\n`,
});

const notPlayed = (what: string) => ({
  stderr: `The demo only plays a few commands, and can't play ${what}. A real cluster would run it.\n`,
  end: 2,
  unplayed: what,
});

const unknownProgram = "this program";

const programs: Readonly<Record<string, Program>> = {
  true: () => ({}),
  false: () => ({ end: 1 }),
  echo: (args) => ({ stdout: `${args.join(" ")}\n` }),
  cartctl: ([action, key]) =>
    action === "flush" && key !== undefined
      ? { stdout: `Removed ${key} from the cache.\n` }
      : { stderr: "usage: cartctl flush KEY\n", end: 2 },
  "./reindex": () => ({ stdout: "Indexed 18204 products.\n" }),
  hostname: (_args, { pod }) => ({ stdout: `${pod}\n` }),
  ls(args) {
    const path = args.find((word) => !word.startsWith("-")) ?? "/";
    if (path === "/tmp") return {};
    return path === "/" ? { stdout: "app\nbin\netc\ntmp\nusr\n" } : notPlayed("ls of that path");
  },
  env(_args, { pod, container }) {
    const own = asObjects(container.env).map(({ name, value }) => `${asString(name)}=${asString(value, "sample")}\n`);
    return { stdout: `HOSTNAME=${pod}\n${own.join("")}` };
  },
  cat([path], run) {
    const stdout = path === undefined ? (run.stdin ?? "") : files(run)[path];
    if (stdout !== undefined) return { stdout };
    return { stderr: `cat: ${path}: No such file or directory\n`, end: 1, unplayed: "cat of that file" };
  },
  nslookup([host = ""], run) {
    const [name = "", namespace = run.namespace, ...more] = host.replace(/\.svc(\.cluster\.local\.?)?$/, "").split(".");
    if (more.length > 0 || run.hasService?.(namespace, name) !== true)
      return notPlayed("nslookup of a name that is no Service");
    return { stdout: `Server:\t10.96.0.10\n\nName:\t${name}.${namespace}.svc.cluster.local\nAddress: 10.96.4.21\n` };
  },
  sleep: ([seconds]) => ({
    until: new Promise((resolve) => setTimeout(resolve, Math.min(Number(seconds) || 0, 86_400) * 1000).unref()),
  }),
  sh: ([flag, text], run) => playScript(flag === "-c" ? (text ?? "") : (run.stdin ?? ""), run),
};

const programNamed = (path: string): Program | undefined => {
  const name = path.replace(/^(\/usr)?\/bin\//, "");
  return Object.hasOwn(programs, name) ? programs[name] : undefined;
};

export function playCommand(run: PodRun): Played {
  const [name = "", ...args] = run.command;
  // The words of runc, as containerd passes them on.
  const failure = `OCI runtime exec failed: exec failed: unable to start container process: exec: "${name}": executable file not found in $PATH: unknown`;
  return programNamed(name)?.(args, run) ?? { end: { failure }, unplayed: unknownProgram };
}

/** Knows only plain words, separated into commands by `;` or a line break, and `exit N`. */
function playScript(script: string, run: PodRun): Played {
  if (/[|&<>$`'"(*]/.test(script.replaceAll(/^\s*#.*/gm, ""))) return notPlayed("pipes, quotes or variables");
  const all: { stdout: string; stderr: string; end: number; unplayed?: string } = { stdout: "", stderr: "", end: 0 };
  const waits: unknown[] = [];
  for (const line of script.split(/[;\n]/)) {
    const [name = "", ...args] = line.trim().split(/\s+/);
    if (name === "" || name.startsWith("#")) continue;
    if (name === "exit") return { ...all, end: Number(args[0] ?? all.end) || 0, until: Promise.all(waits) };
    const played = programNamed(name)?.(args, { ...run, stdin: undefined });
    const { stdout = "", stderr = "", end = 0, until } = played ?? { stderr: `sh: ${name}: not found\n`, end: 127 };
    Object.assign(all, { stdout: `${all.stdout}${stdout}`, stderr: `${all.stderr}${stderr}`, end });
    const unplayed = played === undefined ? unknownProgram : played.unplayed;
    if (unplayed !== undefined) all.unplayed ??= unplayed;
    waits.push(until);
  }
  return { ...all, until: Promise.all(waits) };
}
