# Brings what the clients need to where the agents find it; test/compat/sdk sources this.
# Each installation has a folder of its own, named after what went into it, and a mark when
# it is whole: so it is made once, and one that broke off is made again.

cache=${ROLLCALL_COMPAT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/rollcall-compat}
mkdir -p "$cache"

need() { # packages...
  apt-get update >&2 && apt-get install -y --no-install-recommends "$@" >&2
}
# at_least fails unless a program is of a major version or later. Debian's Java and Node.js are too old to install.
at_least() { # name, major version, program
  local found
  found=$("$3" --version 2>/dev/null) || found=
  if [[ $found =~ [0-9]+ ]] && [ "${BASH_REMATCH[0]}" -ge "$2" ]; then
    return 0
  fi
  echo "install $1 $2 or later, and put $3 in the PATH (found: ${found:-none})" >&2
  return 1
}
need_java() {
  at_least Java 25 javac || return
  command -v mvn >/dev/null || need maven
}
need_node() { at_least Node.js 26 node; }
need_rust() { # cargo itself checks the version that Cargo.toml asks for
  command -v cargo >/dev/null && return
  echo "install Rust 1.100 or later, and put cargo in the PATH" >&2
  return 1
}
need_python() {
  python3 -c 'import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 14))' 2>/dev/null && return
  echo "install Python 3.14 or later with its module venv, and put python3 in the PATH" >&2
  return 1
}

# once makes a folder with a command that gets the folder's path, unless it is there.
once() { # name, sources that name it too (files), command...
  local name=$1 sources=$2 target
  shift 2
  target=$cache/$name-$(cat $sources | sha256sum | cut -c 1-16)
  (
    flock 9
    [ -e "$target/.whole" ] && exit
    rm -rf "$target"
    mkdir -p "$target"
    "$@" "$target" >&2 && touch "$target/.whole"
  ) 9>"$cache/lock" || return 1
  echo "$target"
}

java_jars() { # version, folder
  mvn -B -ntp -q -f java/pom.xml dependency:copy-dependencies -Dnacos.version="$1" -DincludeScope=runtime -DoutputDirectory="$2"
}

# java_agent prints the class path of the agent beside a version of the client.
java_agent() { # version, more folders of sources...
  local jars sources=java/common/*.java version=$1 folder
  shift
  jars=$(once "java-$version" java/pom.xml java_jars "$version") || return 1
  for folder in "$@"; do sources+=" java/$folder/*.java"; done
  mkdir -p "$work/java-$version"
  javac -nowarn -cp "$jars/*" -d "$work/java-$version" $sources >&2 || return 1
  echo "$work/java-$version:$jars/*"
}

framework_jars() { # name, folder
  mvn -B -ntp -q -f "java/$1/pom.xml" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$2"
}

# framework_agent prints the class path of the agent beside a library that brings its own client.
framework_agent() { # folder of its sources and pom.xml
  local jars
  jars=$(once "java-$1" "java/$1/pom.xml" framework_jars "$1") || return 1
  mkdir -p "$work/java-$1"
  javac -nowarn -proc:none -parameters -cp "$jars/*" -d "$work/java-$1" java/common/*.java "java/$1"/*.java >&2 || return 1
  echo "$work/java-$1:$jars/*"
}

maven_example() { # name, folder
  cp -R "../../examples/$1/." "$2" && (cd "$2" && mvn -B -ntp -q compile dependency:copy-dependencies)
}

dubbo_example() { maven_example dubbo "$1"; }

# spring_example prints the class path of the Spring Cloud example.
spring_example() {
  local example
  example=$(once spring-cloud-classes "$(git ls-files -co --exclude-standard ../../examples/spring-cloud)" maven_example spring-cloud) || return 1
  echo "$example/target/classes:$example/target/dependency/*"
}

# dubbo_agent prints the class path of the agent beside the Dubbo example, whose build test/examples/run shares.
dubbo_agent() {
  local example path
  example=$(once example-dubbo "$(git ls-files -co --exclude-standard ../../examples/dubbo)" dubbo_example) || return 1
  path="$example/target/classes:$example/target/dependency/*"
  mkdir -p "$work/dubbo"
  javac -nowarn -proc:none -cp "$path" -d "$work/dubbo" java/common/*.java java/dubbo/*.java >&2 || return 1
  echo "$work/dubbo:$path"
}

python_venv() { # version, folder
  python3 -m venv --clear "$2" && "$2/bin/pip" install -q --no-compile -r "python/requirements-$1.txt" || return
  # This compiles only the modules that the agent imports, a small part of those installed.
  local module=v2.nacos
  [ "$1" != 1.0.0 ] || module=nacos
  env -u PYTHONDONTWRITEBYTECODE "$2/bin/python" -c "import $module"
}

# python_agent prints the Python that has a version of the client.
python_agent() { # version
  local venv
  venv=$(once "python-$1" "python/requirements-$1.txt" python_venv "$1") || return 1
  echo "$venv/bin/python"
}

# The router asks for a vector database, which its registry client only imports.
# The database's client needs orjson, which has no build for Python 3.15: hence the 3.14 in .python-version.
mcp_venv() { # folder
  python3 -m venv --clear "$1" && "$1/bin/pip" install -q --no-deps -r python/requirements-router.txt
}

# mcp_python prints the Python that has the MCP example's packages and the router.
mcp_python() {
  local venv
  venv=$(once python-mcp "python/requirements-router.txt ../../examples/mcp/requirements.txt" mcp_venv) || return 1
  echo "$venv/bin/python"
}

node_modules() { # folder
  cp node/{package.json,package-lock.json,.npmrc} "$1" && (cd "$1" && npm ci --loglevel=error)
}

# node_agent prints the script of the agent, beside the client.
node_agent() {
  local modules
  modules=$(once node node/package-lock.json node_modules) || return 1
  mkdir -p "$work/node" && cp node/*.js "$work/node" && ln -sfn "$modules/node_modules" "$work/node/" || return 1
  echo "$work/node/agent.js"
}

# rust_agent prints the program of the agent. It is a copy, since another tree may build into the same cache.
rust_agent() {
  local -x CARGO_TARGET_DIR=$cache/rust-target
  cargo clippy -q --locked --manifest-path rust/Cargo.toml -- -D warnings >&2 || return 1
  cargo build -q --locked --manifest-path rust/Cargo.toml >&2 || return 1
  cp "$cache/rust-target/debug/rust-agent" "$work/" || return 1
  echo "$work/rust-agent"
}
