// Lists the variables that make a program load or run other code than its image would.

/** Any value does, because it names a library, a script, a program or where to look for them. */
const loaderNames = new RegExp(
  `^(?:${[
    "LD_(?:PRELOAD|LIBRARY_PATH|AUDIT|ORIGIN_PATH)|GCONV_PATH|GLIBC_TUNABLES|PATH",
    "BASH_ENV|BASH_FUNC_.*|PROMPT_COMMAND|PS4|SHELLOPTS|ZDOTDIR",
    "NODE_PATH|NODE_REPL_EXTERNAL_MODULE|NPM_CONFIG_(?:SCRIPT_SHELL|USERCONFIG|GLOBALCONFIG|REGISTRY)",
    "PYTHON(?:PATH|HOME|STARTUP|USERBASE|BREAKPOINT|PLATLIBDIR|PYCACHEPREFIX)|PIP_(?:EXTRA_)?INDEX_URL",
    "GUNICORN_CMD_ARGS|DJANGO_SETTINGS_MODULE",
    "PERL5(?:OPT|LIB|DB)|PERLLIB|RUBY(?:OPT|LIB)|GEM_(?:HOME|PATH)|BUNDLE_GEMFILE",
    "CLASSPATH|JAVA_HOME|LOADER_(?:PATH|MAIN)",
    "DOTNET_(?:STARTUP_HOOKS|ADDITIONAL_DEPS|SHARED_STORE|ROOT)|(?:COR|CORECLR|DOTNET)_PROFILER(?:_PATH\\w*)?",
    "ASPNETCORE_HOSTINGSTARTUPASSEMBLIES",
    "PHPRC|PHP_INI_SCAN_DIR|LUA_(?:INIT|PATH|CPATH)\\w*|ERL_(?:LIBS|[AZ]?FLAGS)|ELIXIR_ERL_OPTIONS|R_PROFILE(?:_USER)?",
    "OPENSSL_(?:CONF|ENGINES|MODULES)|GIT_(?:SSH|SSH_COMMAND|EXEC_PATH|ASKPASS|PROXY_COMMAND|CONFIG\\w*)",
  ].join("|")})$`,
  "i",
);

/** These mostly tune memory, so only some options count. Each pattern also takes the option's argument. */
const loaderOptions: readonly (readonly [name: RegExp, option: RegExp])[] = [
  [
    /^(?:NPM_CONFIG_)?NODE_OPTIONS$|^BUN_OPTIONS$/i,
    /(?<!\S)(?:-r|--(?:require|import|preload|(?:experimental[-_])?loader|inspect|env[-_]file|openssl[-_]config|snapshot[-_]blob)\S*)(?:\s+(?!-)\S+)?/g,
  ],
  [
    /(?:JAVA|JVM|CATALINA|KAFKA|MAVEN|GRADLE|SPARK|HADOOP)\w*_(?:OPTS|OPTIONS|ARGS|FLAGS)(?:_APPEND)?$/i,
    /(?<!\S)(?:@|-(?:javaagent|agent(?:lib|path)|Xrun|Xbootclasspath|XX:(?:On\w*Error|Flags|VMOptionsFile)|cp\b|classpath|jar\b|p\b|-class-path|-(?:upgrade-)?module-path|-patch-module|D\S*(?:class\.(?:path|loader)|library\.path|loader\.(?:path|main)|ext\.dirs|jmxremote|trustURLCodebase)))\S*(?:\s+(?!-)\S+)*/g,
  ],
];

/** Whether some value of this variable loads code. */
export const isLoader = (name: string): boolean =>
  loaderNames.test(name) || loaderOptions.some(([pattern]) => pattern.test(name));

/** null stands for a value that comes from elsewhere, which may be anything. An option that was there before is not new. */
export function loadsNewCode(name: string, before: string | null, after: string | null): boolean {
  if (after === "" || !isLoader(name)) return false;
  const option = loaderOptions.find(([pattern]) => pattern.test(name))?.[1];
  // A start script may pass the value through a shell.
  if (option === undefined || after === null || /[$`;|&]/.test(after)) return true;
  const optionsIn = (text: string): readonly string[] => text.replaceAll(/["'\\]/g, "").match(option) ?? [];
  const known = new Set(/["']/.test(after) ? [] : optionsIn(before ?? ""));
  return optionsIn(after).some((found) => !known.has(found));
}
