// Lists the CLI commands with their usage and help. Each command's code is loaded only when it runs.

/** Returns the exit status: 0 for success, 1 for a "no" or a fault, 2 for a usage error. */
export type CliRun = (argv: readonly string[], env: NodeJS.ProcessEnv) => Promise<number>;

export interface CliCommand {
  readonly name: string;
  readonly usage: string;
  readonly summary: string;
  readonly help: string;
  /** Scripts take its exit status 0 as an approval. */
  readonly isGate?: true;
  /** The command needs the bot's secrets, so it reads countersign.env next to the configuration. */
  readonly readsEnvFile?: true;
  /** It prints its own errors and keeps no log, so it starts without the code for those. */
  readonly reportsErrors?: true;
  readonly load: () => Promise<CliRun>;
}

const pinUsage = "[--data-directory DIR] [--checkpoints DIR] [--database-url-env NAME] [--database-ca-file FILE]";

export const cliCommands: readonly CliCommand[] = [
  {
    name: "init",
    usage:
      "countersign init [--config FILE] [--kubeconfig FILE] [--agent-view]\ncountersign init --no-input --runs-on cluster|machine [--image REPOSITORY] --policy read-only|one-approval|two-approvals\n  --engineers @GROUP|NAME,… --approvers @GROUP|NAME,… [--approvals-channel NAME] [--audit-channel NAME] CLUSTER\n  [--namespace NAME] [--installation NAME] [--storage-class NAME] [--backup-directory DIR]\ncountersign init --add cluster CLUSTER\ncountersign init --add team --name NAME [--members @GROUP|NAME,…] [--idp-members GROUP] [--namespaces NAME,…] [--channel NAME]\n  [--approvers @GROUP|NAME,…] [--idp-approvers GROUP] [--clusters NAME,…] [--cluster-users PERSON=USER,…|none]\ncountersign init --add pipeline --name NAME --repository-id NUMBER --namespaces NAME,… [--clusters NAME,…] [--url URL]\n  [--host github|gitlab] [--issuer URL] [--workflow FILE|any] [--branch NAME|any] [--environment NAME|any] [--events EVENT,…]\n  [--people LOGIN=PERSON,…|none]\ncountersign init --add groups\ncountersign init --add jobs [--jobs JOB,…|none] [--cluster-users PERSON=USER,…|none] [--clusters NAME,…]\ncountersign init --add kind KIND… [--namespaces NAME,…] [--clusters NAME,…]\ncountersign init --add access [--cluster-users PERSON=USER,…|none] [--clusters NAME,…]\ncountersign init --add exec [--clusters NAME,…]\ncountersign init --add shells [--clusters NAME,…]\ncountersign init --add destinations [--destinations DESTINATION=NAME,…]\ncountersign init --add rbac\ncountersign init --add tokens\ncountersign init --add alerts [--on-call @GROUP|NAME,…] [--time-zone ZONE] [--url URL]\ncountersign init --add sign-in --url URL --issuer URL --client-id ID --slack-client-id ID --idp-engineers GROUP --idp-approvers GROUP\n  [--user-prefix TEXT]\ncountersign init --add web [--url URL] --pager pagerduty|opsgenie|webhook|none [--pager-url URL]\ncountersign init --add database --name NAME --url postgres://HOST:PORT/DATABASE [--environment NAME] [--logins monitor,read,write]\n  [--workloads CLUSTER:NAMESPACE/NAME,…] [--schemas NAME,…] [--owner ROLE] [--ca-file FILE] [--tls on|off]\n  [--hidden-columns TABLE.COLUMN,…] [--ddl-owner ROLE]\n  [--allow-as-owner on|off]\ncountersign init --add database-grants [--name NAME] [--hidden-columns TABLE.COLUMN,…] [--ddl-owner ROLE]\n  [--allow-as-owner on|off]\nCLUSTER: [--context NAME] [--name NAME] [--environment production|staging] [--with TOOL,…|none] [--prometheus-url URL]\n  [--alertmanager-url URL] [--loki-url URL] [--cloud-identity ID] [--bot-user NAME] [--destinations DESTINATION=NAME,…]\n  [--jobs JOB,…|none] [--cluster-users PERSON=USER,…|none]\ncountersign init --link [--agent-view]",
    summary: "set up the bot, or add a cluster, a team, access, alerts, sign-in or a database",
    help: "Asks questions, writes the configuration and what installs it, and ends with doctor. A flag answers its question. With\n--no-input, or without a terminal, nothing is asked, and secrets come from SLACK_BOT_TOKEN and SLACK_APP_TOKEN (for sign-in\nOIDC_CLIENT_SECRET and SLACK_CLIENT_SECRET). --link prints the link that creates the Slack app. TOOL is prometheus,\nalertmanager, loki, argo-cd, flux, rollouts or helm; by default those that are found, except helm.\nJOB is apply, delete, grant or operate, which lets one approval cover a shift: docs/guides/on-call.md. The first three\nare the default in a terminal, with --add jobs, and on a first run with --cluster-users; otherwise none is.\n--cluster-users names people's users in the clusters, for grants without sign-in.\n--add kind opens further kinds to apply and delete, everywhere or in the --namespaces. Write KIND as for kubectl, or with\nits group if the cluster lacks it yet. --kinds KIND,… does the same: docs/start/install.md#kinds.\n--add team adds a team with its own namespaces, approvers and channel, or adds to one: docs/start/install.md#a-second-team.\n--add pipeline lets a pipeline deploy, by default deploy.yml at GitHub on a push to main: docs/guides/pipeline.md.\n--add groups passes each group of the identity provider that your rules permit on to the clusters.\n--add access adds grant, or further users. --add exec permits commands in pods, with approvals. --clusters defaults to all.\n--add shells adds a role for recorded shells, which need sign-in and agents: docs/use/shells.md.\n--agent-view puts Slack's agent view into that link; it needs a paid plan.\nEach bot needs a namespace of its own, and a further bot of a cluster also --installation. A release needs no --image.\n--add destinations maps the destinations of an Argo CD hub to clusters, as adding a cluster does. --destinations answers\nwhere that is uncertain; with nothing after the = a destination stays unmapped.\n--add web turns the web page on. PAGER_SECRET is the integration's key at PagerDuty or Opsgenie, or what {{secret}}\nstands for in --pager-url, or else the webhook's bearer token: docs/guides/slack-is-down.md.\n--add database makes a password for each login, and prints the SQL that creates them: docs/integrations/postgresql.md.\n--add database-grants prints the SQL for hidden columns and for the role of DDL: docs/integrations/postgresql.md#columns-that-nobody-reads.\n--add rbac writes the RBAC and the image's tag again, after an upgrade or a change of the policy by hand.\n--add tokens puts rotated tokens from the environment into countersign.env, and prints the commands that give them to the bot.\nIt changes nothing in a cluster. In Slack it joins or creates two channels. --overwrite changes existing files without asking,\nand --allow-lockout writes a policy whose next change nobody could approve. Exits with 1 if doctor finds a failure.\nSee docs/start/install.md.",
    readsEnvFile: true,
    load: async () => (await import("./init.ts")).init,
  },
  {
    name: "start",
    usage: `countersign start [--config FILE] ${pinUsage}`,
    summary: "run the bot",
    help: "Needs SLACK_BOT_TOKEN, and SLACK_APP_TOKEN for Socket Mode or SLACK_SIGNING_SECRET for HTTP mode, in the environment or in\ncountersign.env beside the configuration. That is countersign.yaml unless --config or COUNTERSIGN_CONFIG says otherwise.\nThe other options pin the store, whatever the configuration says. So do COUNTERSIGN_DATA_DIRECTORY, COUNTERSIGN_CHECKPOINTS,\nCOUNTERSIGN_DATABASE_URL_ENV and COUNTERSIGN_DATABASE_CA_FILE, which all commands read.\nExits with 70 after a fault that nothing caught, and with 76 when Slack closed the connection for good: let a supervisor\nrestart it.",
    readsEnvFile: true,
    load: async () => (await import("./start.ts")).start,
  },
  {
    name: "demo",
    usage: "countersign demo [--fresh] [--port N] [--kubeconfig FILE [--context NAME]]",
    summary: "a local Slack and a sample cluster to try it on",
    help: "Everything runs on this machine, without any account. Data is kept under ./.countersign; --fresh starts over.\n--kubeconfig uses a real cluster in place of the sample one.",
    load: async () => (await import("./demo.ts")).demo,
  },
  {
    name: "plugin",
    usage:
      "countersign plugin new DIR [--name NAME] [--from starter|rabbitmq]\ncountersign plugin test DIR\ncountersign plugin try DIR [STEP…] [--url URL] [--server FILE] [--config FILE] [--print-config] [--port N]\ncountersign plugin build DIR [--out DIR]",
    summary: "make, test, try and build a plugin with your own verbs",
    help: 'new writes a plugin with a fake server and a test, and test runs its tests, and tsc if it is installed there.\ntry starts a new demo with it: in the browser, or on steps such as "ana: flags list" and "ben: approve".\nIt calls the fake, unless --url names a real server. --server names\na YAML file with the keys of that server, such as tokenEnv or settings. Sections of --config replace those of the demo.\nbuild writes one file, and prints its entry for the configuration.\ntest, try and build run the code of the plugin with your rights. See docs/develop/plugins.md.',
    load: async () => (await import("./plugin.ts")).plugin,
  },
  {
    name: "plan",
    usage:
      "countersign plan VERB … [-f FILE] [--config FILE] [--as USER_ID | --groups NAME,…] [--agent CLIENT_ID] [--json]",
    summary: "show the plan, digest, risk facts and needed approvals of a command",
    help: "Computes what the same command in Slack would request, and changes nothing. -f names a manifest, - reads it from the\nstandard input. --as names the Slack user whose groups in the configuration count, --groups the groups themselves (Slack's\nuser groups are known to the running bot only); without either, somebody in no group. --agent asks as their agent.\nExits with 0 when the policy would allow it or ask for approvals, with 1 when it would refuse.",
    readsEnvFile: true,
    load: async () => (await import("./plan.ts")).plan,
  },
  {
    name: "diagnose",
    usage: "countersign diagnose [TARGET] [--why] [--config FILE] [--json]",
    summary: "find out what is wrong with a workload, a node, a namespace or a cluster, and since when",
    help: "The same facts and checks as /ops diagnose, read with the rights of the configuration's kubeconfig: it needs neither Slack nor a\nrunning bot. --why prints all evidence with its weight. Changes nothing. Exits with 0 only if all was read and is well,\nand otherwise with 1. The state in --json tells a cause from a gap.",
    readsEnvFile: true,
    load: async () => (await import("./diagnose.ts")).diagnose,
  },
  {
    name: "risk",
    usage: "countersign risk -f FILE [--json]",
    summary: "show the risk facts of manifests, without a cluster",
    help: "Reads manifests (- for the standard input) and names what is dangerous about creating them. Exits with 1 when there is a\nhigh risk.",
    load: async () => (await import("./risk.ts")).risk,
  },
  {
    name: "policy",
    usage:
      "countersign policy check [FILE]\ncountersign policy test CASES… [--config FILE]\ncountersign policy why VERB [--on PLACE]… [--as USER_ID | --groups NAME,…] [--assurance WORD] [--subject ISSUER#SUB] [--on-call NAME,…]\n  [--arg NAME=VALUE]… [--label NAME=VALUE]… [--risk FACT]… [--replicas BEFORE:AFTER] [--at TIME] [--reason TEXT] [--config FILE]\n  [--severity P0 [--set-by USER_ID | --set-by-groups NAME,… | --set-by-alert NAME]] [--ci WORKFLOW=RESULT]… [--quality DATASET=RESULT]…\n  [--healthy ENVIRONMENT=DURATION]… [--agent CLIENT_ID | --pipeline NAME] [--sql KIND [--rows N]]\ncountersign policy replay [FILE] [--since 30d] [--log EXPORTED]",
    summary: "check, test, explain and replay the policy",
    help: "check prints every error with its line and how to fix it. test runs files of cases and prints each unexpected decision with its\nreasons; it then exits with 1. why prints one decision with its reasons, with PLACE as cluster:namespace/kind/name; it exits\nwith 1 for a refusal. replay reads the audit log (from the running bot, its store or an exported log) and shows which requests\nFILE's policy would have decided differently; it changes nothing.",
    load: async () => (await import("./policy.ts")).policy,
  },
  {
    name: "rbac",
    usage:
      "countersign rbac [--cluster NAME] [--namespaces NAME,… [--cluster-scoped]] [--kinds RESOURCE,…] [--groups NAME,…]\n                 [--users NAME,…] [--bot NAMESPACE/NAME | --bot-user NAME] [--standing] [--watch-secrets] [--watch-apps]\n                 [--constrained | --no-constrained] [--all-verbs] [--kubectl] [--replace-bot] [--readers GROUP,…]\n                 [--admission-policy | --no-admission-policy] [--privileged-namespaces NAME,…]\n                 [--added-kinds SCOPE/RESOURCE,…] [--write] [--config FILE]\ncountersign rbac --reaper IMAGE [--kubectl] [--cluster NAME] [--config FILE]\ncountersign rbac --enforce NAMESPACE… [--refuse-exec] [--warn] [--exempt NAME,…] [--kinds RESOURCE,…]\n                 [--webhook URL [--webhook-ca FILE]] [--cluster NAME] [--config FILE]\n                 [--bot NAMESPACE/NAME | --bot-user NAME]",
    summary: "print the RBAC manifests that a cluster needs, for kubectl or the Helm chart",
    help: "Prints YAML with the rights of the verbs that the policy can allow; --all-verbs prints all. Without impersonation that is\nthe bot's own role, and needs no connection. With it, the bot's rights are as narrow as the server's version allows, and each\nverb has a role that is bound to its approved group alone. --namespaces binds those roles there instead of everywhere, and --cluster-scoped\nbinds what verbs need on nodes, which are in no namespace, too; --standing\nleaves them out, for people who hold write rights themselves; --kinds lists what apply and delete may work\non, such as configmaps,deployments.apps; --groups and --users name people's groups and users as the cluster knows them. --watch-secrets\nlets the bot list and watch Secrets, for their changes and Helm releases: its token could then read their data. The\nbot is the service account countersign/countersign unless --bot or --bot-user says otherwise. --write saves the output and its flags in\nrbac-CLUSTER.yaml beside the configuration, as init does. Flags that you leave out are taken from that file. For a cluster with inCluster\nthe output is for the Helm chart, unless you add --kubectl. Changes no cluster: docs/operate/kubernetes-rbac.md.\n--admission-policy adds the policy that limits the bot itself, and --no-admission-policy leaves it out, with the rights on\nadded Secrets. --privileged-namespaces names where it lets workloads gain privileges: docs/security/admission-policy.md.\n--added-kinds replaces the list that init --add kind has saved, such as */serviceaccounts,shop/secrets,/namespaces.\n--readers lets these groups read in the whole cluster, nodes included and Secrets not.\n--reaper prints the reaper instead, for a cluster in which the chart does not install it.\n--enforce prints admission rules instead, by which the cluster refuses changes that did not come through the bot: docs/security/enforcement.md.\nThey cover the saved --kinds too, unless you give others. With --refuse-exec it also refuses exec, attach, port-forward and proxy to pods.",
    load: async () => (await import("./rbac.ts")).rbac,
  },
  {
    name: "backup",
    usage: `countersign backup FILE [--config FILE] ${pinUsage}\ncountersign backup --to-directory DIR [--keep N] [--config FILE]\ncountersign backup --verify FILE\ncountersign backup --keys FILE [--config FILE]`,
    summary: "write the store and its checkpoints to one verified file",
    help: "Works while the bot runs, on SQLite and PostgreSQL, and changes nothing in the store. FILE may be - for the standard output,\nor with --verify the standard input. --to-directory names the file by the time; --keep then deletes all but the newest N.\n--verify checks a backup, and needs no configuration. A backup holds no private key: --keys writes the keys alone, as a\nKubernetes Secret. See docs/operate/backup.md.",
    readsEnvFile: true,
    load: async () => (await import("./backup.ts")).backup,
  },
  {
    name: "restore",
    usage: `countersign restore FILE [--config FILE] ${pinUsage}\ncountersign restore --keys FILE [--config FILE]`,
    summary: "replace the store with a backup",
    help: "Stop the bot first. FILE may be - for the standard input. The whole file is checked before anything is replaced, and another\ninstallation's backup is refused. The replaced store is kept. Checkpoints are only added, never replaced. Afterwards the bot\nrefuses changes until a person accepts the restore. --keys puts back the keys that backup --keys wrote. See docs/operate/backup.md.",
    readsEnvFile: true,
    load: async () => (await import("./restore.ts")).restore,
  },
  {
    name: "accept",
    usage: `countersign accept [--config FILE] ${pinUsage}\ncountersign accept restore ID [--halt] [--keep-policy] [--remove-passkeys]\ncountersign accept log VALUE\ncountersign accept policy DIGEST\ncountersign accept cluster NAME UID\ncountersign accept keys NAME… [--replace]`,
    summary: "accept a restore, an audit log, a policy, a cluster or new keys",
    help: "Without arguments it prints what waits to be accepted, with the command for each. It needs write access to the data directory,\nworks while the bot runs or is stopped, and is recorded in the audit log. With several replicas, once is enough.\n--halt leaves all changes halted after the restore. --keep-policy keeps the backup's settings although the file differs.\n--remove-passkeys removes all passkeys of the backup.\n--replace sets existing keys aside and makes new ones. See docs/operate/accept.md.",
    readsEnvFile: true,
    load: async () => (await import("./accept/index.ts")).accept,
  },
  {
    name: "migrate",
    usage: "countersign migrate [--dry-run] [--config FILE]",
    summary: "migrate the tables of a PostgreSQL database to this version",
    help: "Works on the database of DATABASE_URL, or of the variable that database.urlEnv names. The bot does the same when it starts;\nreplicas that start together wait for each other. --dry-run prints the SQL and changes nothing. A SQLite store needs no\nmigration by hand.",
    readsEnvFile: true,
    load: async () => (await import("./migrate.ts")).migrate,
  },
  {
    name: "migrate-to-postgres",
    usage: "countersign migrate-to-postgres [--dry-run] [--config FILE]",
    summary: "copy the SQLite store into an empty PostgreSQL database",
    help: "Stop the bot first. Every table is copied in one transaction and compared row by row, and the copied audit log is verified.\nIf anything differs, nothing is kept. The old file stays as store.db.moved (store.db.moved-2 after a second migration).\n--dry-run verifies the audit log here and shows what would be copied. Afterwards start the bot with DATABASE_URL.",
    readsEnvFile: true,
    load: async () => (await import("./migrate-to-postgres.ts")).migrateToPostgres,
  },
  {
    name: "audit",
    usage:
      "countersign audit verify [--log FILE] [--checkpoints DIR|FILE] [--key VKEY|FILE] [--archive DIR] [--config FILE]\ncountersign audit export --out FILE [--archive DIR] [--config FILE]\ncountersign audit export --to s3://BUCKET/PREFIX|syslog+tls://HOST:PORT|syslog+tcp://HOST:PORT|otlp+https://HOST/v1/logs --state FILE\n                         [--ca FILE] [--fail-if-rejected] [--log FILE] [--config FILE]\ncountersign audit prove REQUEST --out DIR [--log FILE] [--checkpoints DIR] [--key VKEY|FILE] [--archive DIR] [--config FILE]\ncountersign audit check-proof PROOF RECORD [--key VKEY|FILE]\ncountersign audit bundle --from DAY --until DAY --out FILE [--control NAME] [--signing-key FILE] [--archive DIR] [--config FILE]\ncountersign audit check-bundle FILE [--key VKEY|FILE]\ncountersign audit prune --dry-run [--config FILE]",
    summary: "verify, export and prove the audit log",
    help: "Reads the log from the running bot, or else from its store. With --log, --checkpoints and --key it needs neither a bot nor\na configuration: see docs/security/audit-log.md. export --to sends what is new since the last time, which --state remembers, in order and at least\nonce; S3 takes AWS_REGION and AWS_ENDPOINT_URL_S3, and finds credentials as the AWS CLI does. OTLP takes\nOTEL_EXPORTER_OTLP_HEADERS. With --fail-if-rejected it exits with 1 while --state lists entries that a collector rejected.\n--archive adds\nthe pruned content again. prune --dry-run shows what the running bot would prune next. The bot prunes by itself, as set in\nretention; to delete content sooner, shorten retention.",
    readsEnvFile: true,
    load: async () => (await import("./audit.ts")).audit,
  },
  {
    name: "approval",
    usage:
      "countersign approval ask --url URL --action NAME --title TEXT --who PERSON --risk low|medium|high [--parameters FILE]\n  [--digest sha256:HEX] [--reason TEXT] [--author PERSON]… [--idempotency-key KEY] [--keys FILE]… [--timeout 30m]\ncountersign approval verify FILE --keys FILE… --caller NAME --action NAME [--parameters FILE] [--digest sha256:HEX]\n  [--issuer URL] [--at TIME]\ncountersign approval verify FILE --keys FILE… --any-action [--at TIME]",
    summary: "ask the approval service and wait, or check its statement offline",
    help: "ask needs the caller's token in COUNTERSIGN_CALLER_TOKEN. It waits for the decision, checks the statement and prints it. At its\ntimeout, and when it is stopped, it withdraws the request. verify needs only the public keys, and --parameters or --digest; it prints\nthe claims. FILE may be - for the standard input. Both exit with 0 for a valid approval, with 3 for a signed denial, expiry,\nwithdrawal or failure, and with 1 for anything else. See docs/integrations/approval-service.md.",
    isGate: true,
    load: async () => (await import("./approval.ts")).approval,
  },
  {
    name: "reaper",
    usage:
      "countersign reaper [--kubeconfig FILE [--context NAME]] [--exec-command=PATH [--exec-arg=ARG]… [--exec-env=NAME[=VALUE]]…]\n  [--installation NAME] [--resources RESOURCE,…] [--namespace countersign-grants]\n  [--every 10s] [--longest 30d] [--once] [--port 8081] [--host ADDRESS]",
    summary: "end expired grants in a cluster, without the bot",
    help: "Runs beside the bot, as a separate process with its own service account (countersign rbac --reaper). Removes every expired binding\nthat has a grant's label, and the expired service accounts and Secrets in --namespace (access.namespace of the configuration). Without --kubeconfig it uses the service account\nof its pod. Nothing lives longer than --longest. --once looks once and exits with 1 if something could not be removed.\nWith --installation it removes only the grants of that bot, and without it only those of the bot that has none. --resources leaves out\nwhat no grant consists of: rolebindings, clusterrolebindings or serviceaccounts.",
    load: async () => (await import("./reaper.ts")).reaper,
  },
  {
    name: "wait",
    usage: "countersign wait",
    summary: "do nothing until stopped, as the chart's maintenance pod does",
    help: "Keeps a container alive for kubectl exec, since the image has no shell. It reads no configuration and opens no store. Exits\nwith 0 on SIGTERM. See docs/operate/operations.md#the-maintenance-pod.",
    load: async () => (await import("./wait.ts")).wait,
  },
  {
    name: "operator",
    usage: "countersign operator manifest NAME\ncountersign operator run NAME",
    summary: "print the manifest of an operator that comes with the kit, or run it",
    help: "manifest prints YAML for /ops apply, with the environment variables that the operator reads. run serves the operator until it\ngets SIGTERM. It needs NATS_URL, and takes NATS_TOKEN, NATS_USER (NATS_TOKEN is then the password) and NATS_CA_FILE. The\noperator named sample needs no platform. See docs/integrations/operators.md#writing-an-operator.",
    load: async () => (await import("./operator.ts")).operator,
  },
  {
    name: "login",
    usage: "countersign login URL [--device] [--scope read] [--client-id ID]",
    summary: "sign in at a bot, for countersign ops and your agent",
    help: "Prints an address to open in a browser. --device shows a code for another device instead, for SSH sessions. --scope read\ngives an agent that cannot propose. The bot names the client id unless --client-id does. The tokens are kept under\n~/.config/countersign (XDG_CONFIG_HOME), for you alone. It needs no configuration file. See docs/integrations/agents.md#sign-in-for-agents.",
    load: async () => (await import("./login.ts")).login,
  },
  {
    name: "logout",
    usage: "countersign logout [URL]",
    summary: "revoke and delete the tokens of countersign login",
    help: "URL is needed only if you are signed in at several bots. The tokens are deleted even when the provider does not answer; it\nthen exits with 1. The link of your Slack account stays: /ops logout ends that.",
    load: async () => (await import("./logout.ts")).logout,
  },
  {
    name: "ops",
    reportsErrors: true,
    usage:
      "countersign ops [--json] [--no-wait] [--bot URL] COMMAND… [because REASON | --reason TEXT] [-- ARGUMENT…]\ncountersign ops wait|request|cancel ID\ncountersign ops help [VERB]",
    summary: "send a command or a line of kubectl to the bot, and wait for its approvals",
    help: "COMMAND is what you type after /ops, or a line of kubectl, helm, argocd or flux. It needs countersign login, and no\nconfiguration file. A change prints its plan and each vote, and waits for its end. Ctrl-C withdraws it unless it has started.\n  countersign ops rollback checkout because it crashes\n  countersign ops kubectl apply -f deploy/ --reason 'release 42'\n  countersign ops kubectl edit deployment/checkout -n shop\n-f takes files, folders (-R) and - for the standard input. -k is rendered by your kubectl. edit opens $KUBE_EDITOR, $VISUAL\nor $EDITOR. --json prints one document at the end. --bot is needed only if you are signed in at several bots.\nExits with 0 for done or an answered read, 1 refused, 2 usage, 3 denied, 4 expired, 5 failed, 6 unknown, 7 cancelled,\n8 still waiting (--no-wait), 9 nothing to change. diagnose exits with 1 unless all was read and is well.\nA pasted line exits with 0 only where its tool would, and kubectl rollout status and kubectl wait do wait:\n  countersign ops kubectl rollout status deployment/checkout -n shop --timeout 5m\nSee docs/use/terminal.md.\nkubectl exec -it opens a recorded shell, if you have a grant for it:\n  countersign ops kubectl exec -it cart-0 -n shop -- sh\nA shell exits with the code of its program, with 125 if none was opened, and with 255 if it was cut. See docs/use/shells.md.",
    isGate: true,
    load: async () => (await import("./ops.ts")).ops,
  },
  {
    name: "mcp",
    usage: "countersign mcp [URL]",
    summary: "serve MCP on the standard input and output, for an agent",
    help: "Passes every call to the bot's /mcp with the token of countersign login, and refreshes that token. URL is needed only if you\nare signed in at several bots. COUNTERSIGN_URL and COUNTERSIGN_TOKEN work in place of a sign-in. It ends when its input closes.",
    load: async () => (await import("./mcp.ts")).mcp,
  },
  {
    name: "doctor",
    usage: `countersign doctor [--config FILE] [--unapproved] ${pinUsage}\ncountersign doctor --workloads [[CLUSTER:][NAMESPACE[/NAME]]] [--account NAME] [--config FILE] [--unapproved]\ncountersign doctor --try-slack CHANNEL [--config FILE]\ncountersign doctor --try-outage [--config FILE] ${pinUsage}`,
    summary: "check tokens, scopes, clusters, rights, policy, clock and store",
    help: "Shows what is wrong and how to fix it. It uploads one unshared test file to Slack and deletes it, and changes nothing else.\nIt asks clusters and outside systems by the accepted settings; with --unapproved, by those of the file.\nGive it the options that pin the store, if the bot is started with them. Exits with 1 when a check failed.\n--workloads checks only whether each image could be changed by a commit, without a time limit, and fails for each that\ncould not. --account names a configured account that reads what the bot may not.\n--try-slack only posts, edits and removes a sample of each kind of message and file in CHANNEL, and names what Slack refused.\n--try-outage has the running bot make a test call to its pager, which may wake somebody. It then waits up to 15 minutes for\nsomebody to confirm the test on the web page, and exits with 1 if nobody did.\nSee docs/operate/doctor.md.",
    readsEnvFile: true,
    load: async () => (await import("./doctor.ts")).doctor,
  },
];

export function findCommand(name: string): CliCommand | null {
  return cliCommands.find((command) => command.name === name) ?? null;
}

export function helpText(): string {
  const width = Math.max(...cliCommands.map((command) => command.name.length));
  const lines = cliCommands.map((command) => `  ${command.name.padEnd(width)}  ${command.summary}`);
  return `countersign: run Kubernetes operations from Slack, with approvals and an audit log\n\n${lines.join("\n")}\n\nHelp for one command: countersign COMMAND --help. Version: countersign --version\n`;
}
