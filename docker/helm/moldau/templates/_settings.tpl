{{/* The server.properties of a role, without secrets and without what differs between its pods. Takes root and role. */}}
{{- define "moldau.settings" -}}
{{- $values := .root.Values -}}
{{- $name := include "moldau.name" .root -}}
{{- $protocol := include "moldau.protocol" .root -}}
{{- $broker := eq .role "broker" -}}

{{- /* Pods, never the service: the first one creates the cluster only after it has heard that the others are empty. */ -}}
{{- $controllers := list -}}
{{- range until (min 3 $values.controller.replicas | int) -}}
{{- $controllers = append $controllers (printf "%s-controller-%d.%s-controller.%s:9093" $name . $name (include "moldau.domain" $.root)) -}}
{{- end -}}

{{- $own := dict
  "process.roles" .role
  "listeners" (ternary "CLIENTS://:9092,INTERNAL://:9094" "CONTROLLER://:9093" $broker)
  "listener.security.protocol.map" (printf "CLIENTS:%s,INTERNAL:%s,CONTROLLER:%s" $protocol $protocol $protocol)
  "controller.listener.names" "CONTROLLER"
  "controller.quorum.bootstrap.servers" (join "," $controllers) -}}
{{- $defaults := dict -}}
{{- if $broker -}}
{{- $_ := set $own "inter.broker.listener.name" "INTERNAL" -}}
{{- else -}}
{{- $_ := set $defaults "controller.quorum.auto.join.enable" "true" -}}
{{- end -}}
{{- /* For both roles: the controller applies them to new topics. */ -}}
{{- $replicas := min 3 $values.broker.replicas -}}
{{- $_ := set $defaults "default.replication.factor" $replicas -}}
{{- $_ := set $defaults "min.insync.replicas" (ternary 2 1 (eq (int $replicas) 3)) -}}
{{- /* Left at their defaults, these topics get only as many replicas as brokers happen to run when the first client arrives. */ -}}
{{- if and $broker (gt (int $replicas) 1) -}}
{{- range list "offsets.topic" "transaction.state.log" "share.coordinator.state.topic" -}}
{{- $_ := set $defaults (printf "%s.replication.factor" .) $replicas -}}
{{- end -}}
{{- end -}}

{{- /* For both roles: the controller checks the settings of topics. */ -}}
{{- with $values.tieredStorage.url -}}
{{- $_ := set $own "moldau.store.url" . -}}
{{- $_ := set $own "remote.log.storage.system.enable" "true" -}}
{{- end -}}

{{- if $values.tls.secret -}}
{{- $_ := set $own "ssl.keystore.type" "PEM" -}}
{{- $_ := set $own "ssl.truststore.type" "PEM" -}}
{{- $_ := set $own "ssl.truststore.location" "/etc/moldau-tls/ca.crt" -}}
{{- with $values.tls.combinedKey }}{{ $_ := set $own "ssl.keystore.location" (printf "/etc/moldau-tls/%s" .) }}{{ end -}}
{{- $_ := set $own "listener.name.controller.ssl.client.auth" "required" -}}
{{- if $broker -}}
{{- $_ := set $own "listener.name.internal.ssl.client.auth" "required" -}}
{{- $_ := set $own "listener.name.clients.ssl.client.auth" $values.tls.clientAuth -}}
{{- end -}}
{{- else if or $values.tls.combinedKey (ne $values.tls.clientAuth "none") -}}
{{- fail "tls.combinedKey and tls.clientAuth need tls.secret." -}}
{{- end -}}

{{- if $values.sasl.secret -}}
{{- $_ := set $own "sasl.mechanism.controller.protocol" "PLAIN" -}}
{{- $_ := set $own "listener.name.controller.sasl.enabled.mechanisms" "PLAIN" -}}
{{- if $broker -}}
{{- $_ := set $own "sasl.mechanism.inter.broker.protocol" "PLAIN" -}}
{{- $_ := set $own "listener.name.internal.sasl.enabled.mechanisms" "PLAIN" -}}
{{- $_ := set $defaults "listener.name.clients.sasl.enabled.mechanisms" "SCRAM-SHA-512" -}}
{{- end -}}
{{- if $values.sasl.authorizer -}}
{{- $_ := set $defaults "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer" -}}
{{- $_ := set $defaults "super.users" "User:admin" -}}
{{- end -}}
{{- else -}}
{{- $open := list "admin.listener" -}}
{{- if not $values.tls.secret }}{{ $open = append $open (ternary "INTERNAL" "CONTROLLER" $broker) }}{{ end -}}
{{- if and $broker (ne $values.tls.clientAuth "required") }}{{ $open = append $open "CLIENTS" }}{{ end -}}
{{- $_ := set $own "moldau.allow.anonymous.listeners" (join "," $open) -}}
{{- end -}}

{{- $all := $defaults -}}
{{- range $config := list $values.config (get $values .role).config -}}
{{- range $key, $value := $config -}}
{{- if or (hasKey $own $key) (has $key (list "node.id" "broker.id" "advertised.listeners" "log.dirs" "log.dir" "admin.listener")) -}}
{{- fail (printf "The chart sets %s itself; remove it from config." $key) -}}
{{- end -}}
{{- $_ := set $all $key $value -}}
{{- end -}}
{{- end -}}
{{- /* Pods beyond the first three leave the quorum when they stop, which needs the automatic return. */ -}}
{{- if and (not $broker) (eq (toString (get $all "controller.quorum.auto.join.enable")) "true") (not (hasKey $all "moldau.quorum.min.voters")) -}}
{{- $_ := set $all "moldau.quorum.min.voters" 3 -}}
{{- end -}}
{{- /* Without these users the nodes could not replicate or register. */ -}}
{{- if and $values.sasl.secret (hasKey $all "super.users") -}}
{{- $nodes := printf "User:%s" (include "moldau.nodeUsers" .root | replace " " ";User:") -}}
{{- $_ := set $all "super.users" (printf "%s;%v" $nodes (get $all "super.users") | splitList ";" | compact | uniq | join ";") -}}
{{- end -}}
{{- range $key, $value := merge $own $all -}}
{{- /* YAML numbers arrive as floats, which would be printed as 1.073741824e+09. */}}
{{ $key }}={{ ternary (toJson $value) (toString $value) (kindIs "float64" $value) | replace "\\" "\\\\" | replace "\n" "\\n" }}
{{- end -}}
{{- end -}}
