# shellcheck shell=bash disable=SC2016,SC2154 # the quoted texts are the pages' commands, and tour sets the variables
# What test/deploy/tour needs to know about each page of the guide. A function page_NAME supplies only what the page says that
# its reader has or does, and the commands after its last line are typed too. If a command lacks anything else, correct the page.

password= # that of admin, and of each account that a page creates
survivor= # the id of the node that is recovered
declare -A nodes # process ids by address

answers() { # command
  case $1 in
    'rollcall accounts password') printf '%s\n' "$password" second-password ;;
    'rollcall login prod --addr 10.0.0.1,10.0.0.2,10.0.0.3 --ca-file certs/ca.pem') printf '%s\n' admin "$password" ;;
    'rollcall login'* | *'rollcall accounts create'*) echo "$password" ;;
    'rollcall members recover'*) echo "$survivor" ;;
    *) echo y ;;
  esac
}

# The machines of production.md are addresses of this one.

installed() { cp "$binary" /usr/local/bin/rollcall; }

# install_folder gives a machine the files of a folder from rollcall tls init. $HOME/etc-ADDRESS is its /etc/rollcall/node.
install_folder() { install -D -m 0600 -t "$HOME/etc-${1##*/}" "$1"/*; }

# start_node does what the systemd unit does, but reads the files in place. All machines share rollcall.env. The pages give
# its settings for n1 at 10.0.0.1, so this puts in the node's own number and network.
start_node() { # address
  local net=${1%.*} n=${1##*.} settings
  mkdir -p "$HOME/etc-$1" /etc/rollcall
  touch "$HOME/etc-$1/node.env" /etc/rollcall/rollcall.env
  mapfile -t settings < <(
    cat "$HOME/etc-$1/node.env"
    sed "s/=n1$/=n$n/; /JOIN/!s/10.0.0.1/10.0.0.$n/; s/10\.0\.0\./$net./g; s|/run/credentials/rollcall.service/node_||" /etc/rollcall/rollcall.env
  )
  env -C "$HOME/etc-$1" ROLLCALL_DATA_DIR="$HOME/$1" ROLLCALL_CLUSTER_SECRET_FILE=/etc/rollcall/secret ROLLCALL_HTTP_ADDR="$1:8848" \
    ROLLCALL_PEER_ADDR="$1:7848" "${settings[@]}" rollcall serve >>"$HOME/$1.log" 2>&1 &
  nodes[$1]=$!
}

stop_node() { kill "${nodes[$1]}"; wait "${nodes[$1]}"; unset "nodes[$1]"; }
ready() { soon curl -fsS --fail-early "$1/readyz"; } # host:port, with a range of curl

start_nodes() { # the first three bytes of their addresses
  local n
  for n in 1 2 3; do start_node "$1.$n"; done
  ready "$1.[1-3]:8848"
}

stop_nodes() {
  local pid
  kill "${nodes[@]}"
  for pid in "${nodes[@]}"; do wait "$pid"; done
  nodes=()
}

add_settings() { cat >>/etc/rollcall/rollcall.env; }

restart_in_turn() {
  local n
  for n in 1 2 3; do
    stop_node "10.0.0.$n"
    start_node "10.0.0.$n"
    ready '10.0.0.[1-3]:8848'
  done
}

member_at() { rollcall members | awk -v peer="$1:7848" 'index($0, peer) { print $1 }'; } # address

# start_site starts three nodes from the folders of rollcall tls init.
start_site() { # directory, the first three bytes of their addresses
  local n
  for n in 1 2 3; do install_folder "$1/$2.$n"; done
  password=$(<"$1/admin-password")
  start_nodes "$2"
}

# secure_nodes are those of production.md, before anybody has logged in.
secure_nodes() {
  installed
  as_in production 'tls init certs' >/dev/null
  start_site certs 10.0.0
  export CURL_CA_BUNDLE=$PWD/certs/ca.pem
}

# open_settings are those of the nodes in migrate.md.
open_settings() {
  mkdir -p /etc/rollcall
  printf 'ROLLCALL_%s\n' NODE_ID=n1 ADVERTISE=10.0.0.1:7848 BOOTSTRAP_EXPECT=3 JOIN=10.0.0.1:7848,10.0.0.2:7848,10.0.0.3:7848 AUTH=false |
    add_settings
}

# read_password takes the password that one of the nodes has printed.
read_password() { # the first three bytes of their addresses
  soon grep 'shown only this once' "$HOME/$1".*.log
  password=$(sed -n 's/.*shown only this once: //p' "$HOME/$1".*.log)
}

# production_cluster is what the reader has after the first section of production.md.
production_cluster() {
  secure_nodes
  as_in production 'rollcall login'
}

# anonymous_gets fails unless each node gives that status to a client without credentials.
anonymous_gets() { # status, scheme and addresses with a range of curl, address of the client
  soon sh -c "! curl -s -o /dev/null -w '%{http_code}\n' --interface ${3:-10.0.1.9} '$2:8848/nacos/v1/ns/instance/list?serviceName=a' | grep -vx $1"
  echo "ok    $page.md: a client without credentials gets $1 from $2"
}

refuses_plain_text() { # address
  soon sh -c "curl -s '$1:8848/nacos/v1/ns/instance/list?serviceName=a' | grep -E 'HTTPS|TLS'"
  echo "ok    $page.md: $1 refuses plain text"
}

# as_in types a block of another page, which the reader has followed before.
as_in() { # page, text of the block
  local lines line
  lines=$(block "$1" "$2")
  while read -r line; do enter "$line" 0; done <<<"$lines"
}

# These stand in for applications.

provider() { # service, address, namespace, flags...
  rollcall register "$1" "$2" -n "$3" "${@:4}" --keep >/dev/null 2>&1 &
  soon sh -c "rollcall instances $1 -n $3 | grep $2"
}

access_token() { # user
  curl -fsS https://10.0.0.1:8848/nacos/v1/auth/login -d "username=$1&password=$password" | grep -oP 'accessToken":"\K[^"]+'
}

# listener follows orders.yaml in prod as a Nacos 1 SDK does.
listener() { # address, access token
  local url=https://10.0.0.1:8848/nacos/v1/cs/configs md5 curl=(curl -s --interface "$1" -H "Authorization: Bearer $2")
  while :; do
    md5=$("${curl[@]}" "$url?dataId=orders.yaml&group=DEFAULT_GROUP&tenant=prod" | md5sum)
    "${curl[@]}" "$url/listener" -H 'Long-Pulling-Timeout: 30000' -d "Listening-Configs=orders.yaml%02DEFAULT_GROUP%02${md5%% *}%02prod%01"
  done >/dev/null &
  soon sh -c "rollcall configs listeners orders.yaml -n prod | grep -w $1"
}

spring='needs the Spring application'

page_try() {
  exits 1 '# shows UNREACHABLE'
  omit 'compiles everything again, with other flags' 'go install'
  replace 'rollcall demo' 'rollcall demo &'
  installed
  through 'rollcall demo'
  ready 127.0.0.1:8848
}

page_connect() {
  omit "$spring" 'mvn ' 'curl 127.0.0.1:8080/call'
  provider greeter 127.0.0.1:8081 public
  omit "$spring" 'curl 127.0.0.1:8081/motto'
  inline '../../scripts/cluster.sh down'
  cd ../..
  secure_nodes
  through 'rollcall login prod'
  provider orders 10.0.1.5:8080 prod
}

page_develop() {
  secure_nodes # the team's cluster
  echo a=1 | ROLLCALL_PASSWORD=$password rollcall configs set team.properties -f - -n dev --addr 10.0.0.1 --ca-file certs/ca.pem --user admin >/dev/null
  replace certs/ca.pem "$PWD/certs/ca.pem"
  disown -a
  replace 'sleep 4' 'sleep 0'
  replace 'dev=./configs' 'dev=./configs &'
  through 'rollcall serve --dev'
  ready 127.0.0.1:8848
  omit "$spring" 'cd examples' '--server.port=8081'
  provider greeter 127.0.0.1:8081 dev
  omit "$spring" 'app --server.port=8080' 'curl '
  omit "$spring" 'app --server.port=8082'
  provider greeter 127.0.0.1:8082 dev-feature
  omit "$spring" 'curl '
  through 'kill $(jobs -p)'
  wait
  ROLLCALL_USER=admin ROLLCALL_PASSWORD=$password through 'configs export'
  through 'rollcall serve --dev'
  ready 127.0.0.1:8848
}

page_deploy() {
  replace 'sleep 4' 'sleep 0'
  omit "$spring" 'mvn ' '--server.port=8082'
  provider greeter 127.0.0.1:8081 public
  # shellcheck disable=SC2034 # the page stops this process
  old=$!
  provider greeter 127.0.0.1:8082 public
  omit "$spring" 'wait $old' 'calls.log'
  provider orders 10.0.1.5:8080 prod -m zone=a
  provider orders 10.0.1.6:8080 prod -m zone=b
  through 'drain orders 10.0.1.5:8080'
  inline 'rollcall undrain orders 10.0.1.5:8080 -n prod'
  omit 'needs Kubernetes' 'kubectl '
}

page_production() {
  up_to 'install rollcall'
  cp -r deploy/systemd/rollcall.service certs/10.0.0.1 .
  omit 'needs systemd, as in test/deploy/systemd' 'systemctl '
  ln -s /etc/rollcall/node "$HOME/etc-10.0.0.1"
  install_folder certs/10.0.0.2
  install_folder certs/10.0.0.3
  password=$(<certs/admin-password)
  export CURL_CA_BUNDLE=$PWD/certs/ca.pem
  start_nodes 10.0.0
  anonymous_gets 403 'https://10.0.0.[1-3]'
  refuses_plain_text 10.0.0.1
  omit "$spring" 'keytool ' 'java '
  ROLLCALL_USER=orders ROLLCALL_PASSWORD=$password provider orders 10.0.1.5:8080 public
  through 'for host in'
  ready '127.0.0.[1-3]:8848'
  enter 'rollcall login trial --addr 127.0.0.1,127.0.0.2,127.0.0.3 --ca-file trial/ca.pem --user admin < trial/admin-password' 0
  as_in production 'rollcall login'
  inline 'rollcall doctor'
  restart_in_turn
  inline 'rollcall health --context prod'
  as_in recover 'tls renew'
  install_folder certs/10.0.0.4
  start_node 10.0.0.4
  soon sh -c "rollcall members | grep '4 of 4'"
  inline 'rollcall clients rebalance'
  replace node-4f1c09b2e7 "$(member_at 10.0.0.4)"
  through 'rollcall clients'
  inline 'rollcall backup save before.rcbak'
  inline 'rollcall login'
  stop_nodes
  printf 'ROLLCALL_%s=false\n' TLS_REQUIRED AUTH | add_settings
  start_nodes 10.0.0
  anonymous_gets 200 'http://10.0.0.[1-3]'
  printf 'ROLLCALL_%s=true\n' AUTH TLS_REQUIRED | add_settings # the last step of secure.md
  restart_in_turn
  anonymous_gets 403 'https://10.0.0.[1-3]'
  refuses_plain_text 10.0.0.1
}

page_secure() {
  local n
  production_cluster
  as_in production 'accounts create orders'
  through 'rollcall accounts password'
  password='second-password'
  echo ROLLCALL_AUTH=true | add_settings
  restart_in_turn
  anonymous_gets 403 'https://10.0.0.[1-3]' 127.0.0.1
  through 'rollcall tokens create'
  enter 'curl -fsS -o /dev/null -H "Authorization: Bearer $(<prometheus.token)" https://10.0.0.1:8848/metrics' 0
  through 'tls renew'
  cp -r certs/10.0.0.1 .
  replace '-t /etc/rollcall/node' '-t "$HOME/etc-10.0.0.1"'
  next
  soon sh -c "curl -sS -o /dev/null -w '%{certs}' https://10.0.0.1:8848/livez | grep -F -- '$(sed -n 2p certs/10.0.0.1.pem)'"

  # The next section begins with an open cluster.
  stop_nodes
  rm -r certs 10.0.0.1 /etc/rollcall "$HOME"/etc-* "$HOME"/10.0.0.? "$HOME"/10.0.0.?.log
  open_settings
  rollcall secret --file /etc/rollcall/secret >/dev/null
  start_nodes 10.0.0
  read_password 10.0.0
  through 'tls init'
  cp -r certs/10.0.0.1 .
  through 'install -D'
  for n in 2 3; do install -m 0600 -t "$HOME/etc-10.0.0.$n" "certs/10.0.0.$n"/*.pem; done
  block secure ROLLCALL_HTTP_TLS_CERT_FILE | add_settings
  restart_in_turn
  anonymous_gets 200 'http://10.0.0.[1-3]'
  enter 'rollcall login prod --addr 10.0.0.1,10.0.0.2,10.0.0.3 --ca-file certs/ca.pem --user admin' 0
  as_in production 'accounts create orders'
  inline 'rollcall doctor'
  printf 'ROLLCALL_%s=true\n' AUTH TLS_REQUIRED | add_settings
  restart_in_turn
  anonymous_gets 403 'https://10.0.0.[1-3]'
  refuses_plain_text 10.0.0.1
}

page_configs() {
  local n token
  secure_nodes
  next
  as_in production 'accounts create orders'
  as_in secure ROLE_ADMIN
  enter "rollcall accounts grant shop 'prod:*:config/*' r" 0
  token=$(access_token orders)
  block configs 'page-size: 20' >orders.yaml
  up_to 'configs listeners'
  for n in 5 6; do listener "10.0.0.$n" "$token"; done
  sed -i s/20/50/ orders.yaml
  exits 7 'configs diff'
  up_to 'set -e'
  for n in {7..14}; do listener "10.0.0.$n" "$token"; done
  replace 'sleep 300' 'sleep 1'
  block configs 'password:' >orders-db.yaml
  up_to 'login --user ann'
  sed -i s/50/80/ orders.yaml
  for n in 412 431 450; do
    through --draft
    replace "$n" "$(grep -oP 'approve \K\d+' "$out")"
  done
  through 'configs approve'
  inline 'rollcall login --user admin'
  omit 'needs a Java application with labels' --gray-labels
  through 'tokens create'
  ROLLCALL_TOKEN=$(<configs-ci.token) ROLLCALL_ADDR=10.0.0.1 ROLLCALL_CA_FILE=certs/ca.pem through --dry-run
}

page_recover() {
  production_cluster
  as_in production 'accounts create orders'
  echo 'a: 1' | rollcall configs set orders.yaml -f - >/dev/null
  stop_node 10.0.0.3
  replace node-93d07a5c1e "$(member_at 10.0.0.3)"
  survivor=$(member_at 10.0.0.1)
  through 'tls renew'
  install_folder certs/10.0.0.4
  start_node 10.0.0.4
  soon sh -c "rollcall members | grep '3 of 3'"
  anonymous_gets 403 https://10.0.0.4
  inline 'rollcall doctor'
  grep -oP '`\KROLLCALL_JOIN=[^`]+' "$guide/recover.md" | add_settings
  through 'rm -r certs'
  through age-keygen
  replace age1... "$(age-keygen -y key.txt)"
  up_to 'configs import'
  enter 'rollcall configs delete orders.yaml' 0
  through 'verify --live'

  stop_node 10.0.0.2
  stop_node 10.0.0.4
  inline 'rollcall backup save --stale --addr 10.0.0.1 last.rcbak'
  stop_node 10.0.0.1
  mkdir /var/lib/rollcall
  mount --bind "$HOME/10.0.0.1" /var/lib/rollcall
  inline 'rollcall members recover --data-dir /var/lib/rollcall --dry-run'
  enter 'rollcall members recover --data-dir /var/lib/rollcall' 0
  start_node 10.0.0.1
  ready 10.0.0.1:8848
  inline 'rollcall health --addr 10.0.0.1:8848'
  anonymous_gets 403 https://10.0.0.1

  rebuild_cluster
  enter 'rollcall accounts   # shows orders' 0
  anonymous_gets 403 'https://10.0.0.{1,2,4}'
  rebuild_cluster ROLLCALL_AUTH=false ROLLCALL_TLS_REQUIRED=false
  anonymous_gets 200 'http://10.0.0.{1,2,4}'
}

# rebuild_cluster follows "All nodes lost", with the folders that the replacement of n3 has left in certs.
rebuild_cluster() { # further settings...
  local folder
  stop_nodes
  rm -rf "$HOME"/10.0.0.?/* "$HOME"/10.0.0.?.log "$HOME"/etc-* /etc/rollcall/rollcall.env new-secret
  inline 'rollcall secret --file new-secret'
  block recover ROLLCALL_AWAIT_IMPORT | tr -d ' ' | add_settings
  [ $# -eq 0 ] || printf '%s\n' "$@" | add_settings
  for folder in certs/10.0.0.?; do
    cp new-secret "$folder/cluster-secret"
    install_folder "$folder"
    start_node "${folder##*/}"
  done
  ready '10.0.0.{1,2,4}:8848'
  inline 'rollcall login --user admin'
  inline 'rollcall configs hold'
  cp last.rcbak FILE
  inline 'rollcall backup restore FILE'
  inline 'rollcall login --user admin'
  inline 'rollcall backup verify --live FILE'
}

page_sites() {
  installed
  rollcall tls init east --nodes 10.1.0.1,10.1.0.2,10.1.0.3 &>/dev/null
  rollcall tls init west --nodes 10.2.0.1,10.2.0.2,10.2.0.3 &>/dev/null
  mkdir /etc/rollcall
  tee {.,/etc/rollcall}/east-ca.pem <east/ca.pem >/dev/null
  tee {.,/etc/rollcall}/west-ca.pem <west/ca.pem >/dev/null
  start_site east 10.1.0
  through 'login east'
  start_site west 10.2.0
  through '> west.token'
  cp east.token west.token /etc/rollcall
  block sites links: >/etc/rollcall/10.1.0.yaml
  block sites links: | sed '/name:/!s/west/east/; s/10\.2/10.1/g' >/etc/rollcall/10.2.0.yaml
  echo 'ROLLCALL_LINKS_FILE=/etc/rollcall/10.0.0.yaml' | add_settings
  stop_nodes
  start_nodes 10.1.0
  start_nodes 10.2.0
  up_to 'east explain'
  ROLLCALL_CONTEXT=east provider orders 10.1.1.5:8080 public
  ROLLCALL_CONTEXT=west provider orders 10.2.1.5:8080 public
  mkdir configs
  echo 'a: 1' >configs/orders.yaml
  replace 'exit $failed' '(exit $failed)'
}

page_troubleshoot() {
  local token
  secure_nodes
  inline 'rollcall login prod --addr 10.0.0.1,10.0.0.2,10.0.0.3 --ca-file certs/ca.pem --user admin'
  token=$(access_token admin)
  echo 'a: 1' | rollcall configs set orders.yaml -f - -n prod >/dev/null
  provider orders 10.0.1.5:8080 prod
  provider providers:rpc.Orders:1.0.0: 10.0.1.5:20880 prod
  listener 10.0.1.5 "$token"
  curl -fsS -o /dev/null --interface 10.0.1.7 -H "Authorization: Bearer $token" 'https://10.0.0.1:8848/nacos/v1/ns/instance/list?serviceName=orders&namespaceId=prod'
  replace 10.0.0.9:18848 10.0.0.1:8848
  exits 7 --dial
  omit "needs a chat's robot" 'webhooks test'
}

page_migrate() {
  installed
  mkdir /var/lib/rollcall
  open_settings
  next
  replace 'rollcall serve' 'ROLLCALL_HTTP_ADDR=10.0.0.1:8848 ROLLCALL_PEER_ADDR=10.0.0.1:7848 rollcall serve'
  replace '/secret --auth=false' '/secret --auth=false &'
  start_node 10.0.0.2
  start_node 10.0.0.3
  next
  ready '10.0.0.[1-3]:8848'
  anonymous_gets 200 'http://10.0.0.[1-3]'
  omit 'needs a Nacos' 'rollcall import' '/nacos/v3/'
}

page_kubernetes() { omit 'needs Kubernetes' scripts/image.sh 'kubectl delete pod'; }
