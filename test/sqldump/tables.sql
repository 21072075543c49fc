-- The columns of Nacos' tables, in its order, and a row of each kind.
CREATE DATABASE nacos CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
USE nacos;
CREATE TABLE config_info (id bigint AUTO_INCREMENT PRIMARY KEY, data_id varchar(255) NOT NULL, group_id varchar(128), content longtext NOT NULL,
  md5 varchar(32), gmt_create datetime, gmt_modified datetime, src_user text, src_ip varchar(50), app_name varchar(128),
  tenant_id varchar(128) DEFAULT '' COMMENT '租户, it''s the namespace', c_desc varchar(256), c_use varchar(64), effect varchar(64), type varchar(64),
  c_schema text, encrypted_data_key varchar(1024) NOT NULL DEFAULT '', UNIQUE KEY (data_id, group_id, tenant_id));
CREATE TABLE config_info_gray (id bigint, data_id text, group_id text, content longtext, md5 text, src_user text, src_ip text, gmt_create datetime(3),
  gmt_modified datetime(3), app_name text, tenant_id text, gray_name text, gray_rule text, encrypted_data_key text);
CREATE TABLE config_info_beta (id bigint, data_id text, group_id text, app_name text, content longtext, beta_ips text, md5 text, gmt_create datetime,
  gmt_modified datetime, src_user text, src_ip text, tenant_id text, encrypted_data_key text);
CREATE TABLE config_info_tag (id bigint, data_id text, group_id text, tenant_id text, tag_id text, app_name text, content longtext, md5 text,
  gmt_create datetime, gmt_modified datetime, src_user text, src_ip text);
CREATE TABLE config_tags_relation (id bigint, tag_name text, tag_type text, data_id text, group_id text, tenant_id text, nid bigint);
CREATE TABLE tenant_info (id bigint, kp text, tenant_id text, tenant_name text, tenant_desc text, create_source text, gmt_create bigint, gmt_modified bigint);
CREATE TABLE his_config_info (data_id text, group_id text, content longtext);

INSERT INTO config_info (data_id, group_id, tenant_id, content, type, app_name, c_desc, c_use, effect, c_schema, encrypted_data_key) VALUES
  ('shop.yml', 'G', '', 'name: \'订单😀\'\r\npath: "C:\\\\a"\n', 'yaml', 'shop', '商店', 'use', 'effect', 'schema', ''),
  ('shop.yml', 'G', 'public', 'name: \'订单😀\'\r\npath: "C:\\\\a"\n', 'yaml', 'shop', '商店', 'use', 'effect', 'schema', ''),
  ('cipher-aes-db', 'G', 'dev', 'c2VhbGVk', NULL, NULL, NULL, NULL, NULL, NULL, 'a2V5');
UPDATE config_info SET md5 = md5(content), gmt_create = '2026-01-02 03:04:05';
INSERT INTO config_info_gray (data_id, group_id, content, gray_name, gray_rule) VALUES
  ('shop.yml', 'G', 'a: beta', 'beta', '{"type":"beta","version":"1.0.0","expr":"10.0.0.1","priority":2147483647}'),
  ('shop.yml', 'G', 'a: east', 'east', '{"type":"tagv2","version":"1.1.0","expr":"zone=a&&tier=b","priority":1}');
INSERT INTO config_info_beta (data_id, group_id, content, beta_ips) VALUES ('shop.yml', 'G', 'a: beta', '10.0.0.1');
INSERT INTO config_info_tag (data_id, group_id, content, tag_id) VALUES ('shop.yml', 'G', 'a: blue', 'blue');
INSERT INTO config_tags_relation (tag_name, data_id, group_id, tenant_id) VALUES
  ('pay', 'shop.yml', 'G', ''), ('core', 'shop.yml', 'G', ''), ('pay', 'shop.yml', 'G', 'public');
INSERT INTO tenant_info (kp, tenant_id, tenant_name, tenant_desc) VALUES ('1', 'dev', '开发', 'for trials');
INSERT INTO his_config_info VALUES ('shop.yml', 'G', 'INSERT INTO config_info VALUES (''old'');');
DELIMITER //
CREATE TRIGGER copy AFTER DELETE ON his_config_info FOR EACH ROW BEGIN
  SET @seen = 1; INSERT INTO config_info (data_id, group_id, content) VALUES ('never', 'G', 'never');
END//
DELIMITER ;
